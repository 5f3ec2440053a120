"""Pickles samples so that their copies have the same types, values and strides. Strides decide which kernels PyTorch uses."""

from __future__ import annotations

import dataclasses
import enum
import io
import pickle
from collections import OrderedDict, UserDict, defaultdict
from pathlib import PurePath
from types import BuiltinFunctionType, FunctionType, SimpleNamespace
from typing import Any, List, Sequence

import numpy as np
import torch
from torch import Tensor

_ORDINARY = (
    type, FunctionType, BuiltinFunctionType, tuple, OrderedDict, UserDict, defaultdict, SimpleNamespace, enum.Enum, PurePath, complex,
    np.generic, np.dtype, torch.dtype,
)


def dump_samples(samples: List[Any]) -> bytes:
    """Return what `pickle.loads` turns into the samples. Raises PicklingError if their copies might behave differently."""
    file = io.BytesIO()
    _SamplePickler(file, pickle.HIGHEST_PROTOCOL).dump(samples)
    return file.getvalue()


class _SamplePickler(pickle.Pickler):
    # Only this method sees the built-in containers. The copy of a set may have another order.
    def persistent_id(self, value: Any) -> None:
        if isinstance(value, (set, frozenset)):
            raise pickle.PicklingError("a set")

    def reducer_override(self, value: Any) -> Any:
        kind = type(value)
        if kind is Tensor:
            return _reduce_tensor(value)
        if kind is np.ndarray:
            return _reduce_array(value)
        if isinstance(value, Tensor) and kind.__module__.startswith("torchvision.tv_tensors"):
            return Tensor.as_subclass, (value.as_subclass(Tensor), kind), vars(value) or None
        is_image = (kind.__module__, kind.__name__) == ("PIL.Image", "Image")
        if isinstance(value, _ORDINARY) or dataclasses.is_dataclass(value) or is_image or value is Tensor.as_subclass:
            return NotImplemented
        raise pickle.PicklingError(kind.__name__)


def _reduce_tensor(tensor: Tensor) -> Any:
    is_plain = tensor.device.type == "cpu" and tensor.layout == torch.strided and not (tensor.is_quantized or tensor.requires_grad)
    if not is_plain or vars(tensor):
        raise pickle.PicklingError("a special tensor")
    memory = tensor.as_strided((_measure_span(tensor.shape, tensor.stride()),), (1,))
    content = memory.view(torch.uint8).numpy().tobytes() if len(memory) else b""
    return _rebuild_tensor, (content, len(memory), tensor.dtype, tuple(tensor.shape), tensor.stride())


def _rebuild_tensor(content: bytes, span: int, dtype: torch.dtype, shape: Sequence[int], strides: Sequence[int]) -> Tensor:
    memory = torch.empty(span, dtype=dtype, device="cpu")
    if content:
        memory.view(torch.uint8).numpy()[:] = np.frombuffer(content, np.uint8)
    return memory.as_strided(shape, strides)


def _reduce_array(array: Any) -> Any:
    if array.dtype.hasobject or any(stride < 0 or stride % array.itemsize for stride in array.strides):
        raise pickle.PicklingError("a special array")
    span = _measure_span(array.shape, [stride // array.itemsize for stride in array.strides])
    memory = np.lib.stride_tricks.as_strided(array, (span,), (array.itemsize,))
    return _rebuild_array, (memory.tobytes(), array.dtype, array.shape, array.strides)


def _rebuild_array(content: bytes, dtype: Any, shape: Sequence[int], strides: Sequence[int]) -> Any:
    return np.ndarray(shape, dtype, buffer=bytearray(content), strides=strides)


def _measure_span(shape: Sequence[int], strides: Sequence[int]) -> int:
    """Return the number of elements from the first to the last one in memory."""
    count = 1
    span = 1
    for size, stride in zip(shape, strides):
        count *= size
        span += (size - 1) * stride
    if span > 16 * count + 4096:
        raise pickle.PicklingError("a thin view of a large array")
    return span if count else 0
