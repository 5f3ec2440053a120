"""Converts a PyTorch dataset to the NPZ format that the engine reads."""

from __future__ import annotations

import os
from contextlib import suppress
from itertools import islice
from typing import IO, Any, Dict, Iterable, List, Optional, Tuple

import numpy as np
import numpy.typing as npt

from .vision_batches import VisionReader
from .vision_pipeline import unwrap_subsets

Array = npt.NDArray[Any]

Datasets = Dict[str, Tuple[Any, Optional[Any]]]
"""Training samples, and test samples or None, by the prefix of their arrays."""

# So many samples are read a second time. A transform that changes one sample in ten is then missed once in a thousand times.
_REREAD = 64

# Samples of more bytes than this get a note about memory.
_LARGE = 1 << 28

_BATCH_SIZE = 128

# The values of data.source, by the name of torchvision's class.
_BUILT_IN_SOURCES = {
    "MNIST": "mnist", "FashionMNIST": "fashion-mnist", "EMNIST": "emnist", "CIFAR10": "cifar10", "CIFAR100": "cifar100", "SVHN": "svhn",
}

_LAZY = "use a starling.Task, which reads samples when a batch needs them"


def write(file: IO[bytes], datasets: Datasets) -> Dict[str, Array]:
    """
    Write datasets of pairs (x, y) as an .npz archive with the arrays X (float32, shape (samples, ...)) and y (shape (samples)).

    Test samples are written as test_X and test_y. Raises TypeError if a dataset is empty, a sample is not such a pair, or shapes differ.
    Returns the arrays by name.
    """
    arrays: Dict[str, Array] = {}
    reader = VisionReader()
    for prefix, data in _splits(datasets).items():
        arrays[f"{prefix}X"], arrays[f"{prefix}y"] = _try_read_batches(reader, data) or _arrays(data)
    np.savez(file, **arrays)
    return arrays


def notes_on(name: str, arrays: Dict[str, Array], datasets: Datasets) -> List[str]:
    """Return a note if the arrays that `write` returned are large."""
    size = sum(array.nbytes for array in arrays.values())
    return [_describe_memory(name, size, datasets)] if size > _LARGE else []


def list_faults(name: str, arrays: Dict[str, Array], datasets: Datasets) -> List[str]:
    """Return an error if those arrays differ from a second reading of the first samples."""
    if not any(_differs(data, arrays[f"{prefix}X"]) for prefix, data in islice(_splits(datasets).items(), 2)):
        return []
    return [
        f"{name} returns different samples each time it is read, as with random transforms, but it is read only once, so every epoch would "
        "see the same ones. To augment images in every step, use a starling.Task, or data.augment without the transforms. If it generates "
        "its samples, create them in its constructor."
    ]


def _describe_memory(name: str, size: int, datasets: Datasets) -> str:
    note = f"{name} takes {size / 1e6:,.0f} MB as float32, and is held in memory several times."
    training_set = next(iter(_splits(datasets).values()), None)
    if source := _find_built_in_source(training_set):
        note += f" If you need only the standard dataset, data.source: {source} starts faster and takes less memory."
    return f"{note} If memory is short, {_LAZY}; that makes every round slower."


def _find_built_in_source(data: Any) -> Optional[str]:
    dataset, _ = unwrap_subsets(data)
    for kind in type(dataset).__mro__:
        if str(kind.__module__).startswith("torchvision.datasets."):
            return _BUILT_IN_SOURCES.get(kind.__name__)
    return None


def _splits(datasets: Datasets) -> Dict[str, Any]:
    return {prefix + split: data for prefix, pair in datasets.items() for split, data in zip(("", "test_"), pair) if data is not None}


def _differs(data: Any, inputs: Array) -> bool:
    # A stream may shuffle its samples.
    is_stream = hasattr(data, "__iter__")
    with suppress(Exception):       # a stream may not allow a second pass
        for sample, first in zip(islice(_each(data), _REREAD), inputs):
            again = np.atleast_1d(np.asarray(sample[0], dtype=np.float32))
            candidates: Any = inputs if is_stream else [first]
            if not any(np.array_equal(again, one, equal_nan=True) for one in candidates):
                return True
    return False


def _each(data: Any) -> Iterable[Any]:
    yield from data if hasattr(data, "__iter__") else (data[i] for i in range(len(data)))


# Otherwise the system would end the worker, after a long time and without a remedy. The length of a stream may be an estimate.
def _check_memory(data: Any, sample_bytes: int) -> None:
    if hasattr(data, "__iter__"):
        return
    with suppress(AttributeError, ValueError, OSError):     # a system without these values
        size, memory = len(data) * sample_bytes, os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
        if size > memory > 0:
            raise TypeError(
                f"{type(data).__name__} would take {size / 1e9:,.1f} GB as float32, but this machine has {memory / 1e9:,.1f} GB of memory; {_LAZY}")


def _try_read_batches(reader: VisionReader, data: Any) -> Optional[Tuple[Array, Array]]:
    """Return the same as `_arrays` for torchvision's usual pipelines without random transforms, or else None."""
    first = None if hasattr(data, "__iter__") else reader.try_read(data, [0], None)
    if first is None or len(data) == 0:
        return None
    image = first.images[0].numpy()
    _check_memory(data, image.nbytes)
    rows = range(len(data))
    inputs = np.empty((len(rows), *image.shape), np.float32)
    labels: List[Array] = []
    for start in rows[::_BATCH_SIZE]:
        part = slice(start, start + _BATCH_SIZE)
        batch = reader.try_read(data, rows[part], None)
        if batch is None:
            return None
        inputs[part] = batch.images.numpy()
        labels.extend(map(np.asarray, batch.labels))
    if any(label.size != 1 for label in labels):
        return None
    return inputs, np.array([label.item() for label in labels])


def _arrays(data: Any) -> Tuple[Array, Array]:
    name = type(data).__name__
    inputs: List[Array] = []
    labels: List[Any] = []
    for number, sample in enumerate(_each(data)):
        if not isinstance(sample, (tuple, list)) or len(sample) != 2 or np.asarray(sample[1]).size != 1:
            raise TypeError(
                f"{name}: sample {number} must be a pair (x, y), where the label y is a single number or string. For other samples, use a "
                "starling.Task"
            )
        inputs.append(np.asarray(sample[0], dtype=np.float32))
        labels.append(np.asarray(sample[1]).item())
        if number == 0:
            _check_memory(data, inputs[0].nbytes)
        if inputs[-1].shape != inputs[0].shape:
            raise TypeError(
                f"{name}: sample {number} has shape {inputs[-1].shape}, but sample 0 has {inputs[0].shape}; resize them to one shape, or pad "
                "them in the collate method of a starling.Task"
            )
    if not inputs:
        raise TypeError(f"{name} has no samples")
    return np.stack([np.atleast_1d(x) for x in inputs]), np.array(labels)
