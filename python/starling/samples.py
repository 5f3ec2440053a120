"""Converts a PyTorch dataset to the NPZ format that the engine reads."""

from __future__ import annotations

from contextlib import suppress
from itertools import islice
from typing import IO, Any, Dict, Iterable, List, Optional, Tuple

import numpy as np
import numpy.typing as npt

Array = npt.NDArray[Any]

# So many samples are read a second time. A transform that changes one sample in ten is then missed once in a thousand times.
_REREAD = 64


def write(file: IO[bytes], data: Any, test: Optional[Any] = None) -> Dict[str, Array]:
    """
    Write a dataset of pairs (x, y) as an .npz archive with the arrays X (float32, shape (samples, ...)) and y (shape (samples)).

    If `test` is given, it is written as test_X and test_y. Raises TypeError if a dataset is empty, a sample is not such a pair, or shapes differ.
    Returns the arrays by name.
    """
    arrays: Dict[str, Array] = {}
    arrays["X"], arrays["y"] = _arrays(data)
    if test is not None:
        arrays["test_X"], arrays["test_y"] = _arrays(test)
    np.savez(file, **arrays)
    return arrays


def random_notes(name: str, arrays: Dict[str, Array], data: Any, test: Optional[Any] = None) -> List[str]:
    """Read the first samples again, and return a note if they differ from the arrays that `write` returned."""
    if not _differs(data, arrays["X"]) and (test is None or not _differs(test, arrays["test_X"])):
        return []
    return [
        f"{name} returns different samples each time it is read, as with random transforms, but it is read only once, so every epoch "
        "sees the same samples. To augment images in every step, remove the random transforms and use data.augment."
    ]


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
            raise TypeError(f"{name}: sample {number} must be a pair (x, y), where the label y is a single number or string")
        inputs.append(np.asarray(sample[0], dtype=np.float32))
        labels.append(np.asarray(sample[1]).item())
        if inputs[-1].shape != inputs[0].shape:
            raise TypeError(f"{name}: sample {number} has shape {inputs[-1].shape}, but sample 0 has {inputs[0].shape}; resize them to one shape")
    if not inputs:
        raise TypeError(f"{name} has no samples")
    return np.stack([np.atleast_1d(x) for x in inputs]), np.array(labels)
