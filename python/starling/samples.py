"""Converts a PyTorch dataset to the NPZ format that the engine reads."""

from __future__ import annotations

from typing import IO, Any, Dict, List, Optional, Tuple

import numpy as np
import numpy.typing as npt

Array = npt.NDArray[Any]


def write(file: IO[bytes], data: Any, test: Optional[Any] = None) -> None:
    """
    Write a dataset of pairs (x, y) as an .npz archive with the arrays X (float32, shape (samples, ...)) and y (shape (samples)).

    If `test` is given, it is written as test_X and test_y. Raises TypeError if a dataset is empty, a sample is not such a pair, or shapes differ.
    """
    arrays: Dict[str, Array] = {}
    arrays["X"], arrays["y"] = _arrays(data)
    if test is not None:
        arrays["test_X"], arrays["test_y"] = _arrays(test)
    np.savez(file, **arrays)


def _arrays(data: Any) -> Tuple[Array, Array]:
    name = type(data).__name__
    inputs: List[Array] = []
    labels: List[Any] = []
    for number, sample in enumerate(data if hasattr(data, "__iter__") else (data[i] for i in range(len(data)))):
        if not isinstance(sample, (tuple, list)) or len(sample) != 2 or np.asarray(sample[1]).size != 1:
            raise TypeError(f"{name}: sample {number} must be a pair (x, y), where the label y is a single number or string")
        inputs.append(np.asarray(sample[0], dtype=np.float32))
        labels.append(np.asarray(sample[1]).item())
        if inputs[-1].shape != inputs[0].shape:
            raise TypeError(f"{name}: sample {number} has shape {inputs[-1].shape}, but sample 0 has {inputs[0].shape}; resize them to one shape")
    if not inputs:
        raise TypeError(f"{name} has no samples")
    return np.stack([np.atleast_1d(x) for x in inputs]), np.array(labels)
