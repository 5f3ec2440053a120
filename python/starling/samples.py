"""Converts a PyTorch dataset to the NPZ format that the engine reads."""

from __future__ import annotations

from contextlib import suppress
from itertools import islice
from typing import IO, Any, Dict, Iterable, List, Optional, Tuple

import numpy as np
import numpy.typing as npt

Array = npt.NDArray[Any]

Datasets = Dict[str, Tuple[Any, Optional[Any]]]
"""Training samples, and test samples or None, by the prefix of their arrays."""

# So many samples are read a second time. A transform that changes one sample in ten is then missed once in a thousand times.
_REREAD = 64


def write(file: IO[bytes], datasets: Datasets) -> Dict[str, Array]:
    """
    Write datasets of pairs (x, y) as an .npz archive with the arrays X (float32, shape (samples, ...)) and y (shape (samples)).

    Test samples are written as test_X and test_y. Raises TypeError if a dataset is empty, a sample is not such a pair, or shapes differ.
    Returns the arrays by name.
    """
    arrays: Dict[str, Array] = {}
    for prefix, data in _splits(datasets).items():
        arrays[f"{prefix}X"], arrays[f"{prefix}y"] = _arrays(data)
    np.savez(file, **arrays)
    return arrays


def random_notes(name: str, arrays: Dict[str, Array], datasets: Datasets) -> List[str]:
    """Read the first samples again, and return a note if they differ from the arrays that `write` returned."""
    if not any(_differs(data, arrays[f"{prefix}X"]) for prefix, data in islice(_splits(datasets).items(), 2)):
        return []
    return [
        f"{name} returns different samples each time it is read, as with random transforms, but it is read only once, so every epoch "
        "sees the same samples. To augment images in every step, use a starling.Task, or data.augment without the transforms."
    ]


def _splits(datasets: Datasets) -> Dict[str, Any]:
    return {prefix + split: data for prefix, pair in datasets.items() for split, data in zip(("", "test_"), pair) if data is not None}


def _differs(data: Any, inputs: Array) -> bool:
    with suppress(Exception):       # a stream may not allow a second pass
        for sample, first in zip(islice(_each(data), _REREAD), inputs):
            if not np.array_equal(np.atleast_1d(np.asarray(sample[0], dtype=np.float32)), first, equal_nan=True):
                return True
    return False


def _each(data: Any) -> Iterable[Any]:
    yield from data if hasattr(data, "__iter__") else (data[i] for i in range(len(data)))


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
        if inputs[-1].shape != inputs[0].shape:
            raise TypeError(
                f"{name}: sample {number} has shape {inputs[-1].shape}, but sample 0 has {inputs[0].shape}; resize them to one shape, or pad "
                "them in the collate method of a starling.Task"
            )
    if not inputs:
        raise TypeError(f"{name} has no samples")
    return np.stack([np.atleast_1d(x) for x in inputs]), np.array(labels)
