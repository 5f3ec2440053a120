"""
Takes the place of two GPUs in the workers of a plug-in that imports it. Its tensors wrap host tensors, so the numbers are real. Like a
GPU, it rejects operations that mix devices. It counts the bytes of the transfers to and from it.
"""

import os
import warnings
from collections import Counter

import torch
from torch.utils._pytree import tree_leaves, tree_map
from torch.utils.backend_registration import _setup_privateuseone_for_python_backend

import starling.gpu

transferred = Counter()     # bytes, by the number of elements of the tensor


class OnDevice(torch.Tensor):
    __torch_function__ = torch._C._disabled_torch_function_impl

    @staticmethod
    def __new__(cls, host):
        wrapper = torch.Tensor._make_wrapper_subclass(
            cls, host.shape, strides=host.stride(), storage_offset=host.storage_offset(), dtype=host.dtype, device=starling.gpu.DEVICE)
        wrapper.host = host
        return wrapper

    # PyTorch's own setter would replace the wrapper's metadata and leave the host tensor.
    data = property(torch.Tensor.detach, lambda self, other: setattr(self, "host", other.host))

    @classmethod
    def __torch_dispatch__(cls, operation, types, args=(), kwargs=None):
        kwargs = dict(kwargs or {})
        if operation is torch.ops.aten.copy_.default:
            return copy(*args[:2])
        if any(isinstance(t, torch.Tensor) and not isinstance(t, OnDevice) and t.dim() for t in tree_leaves((args, kwargs))):
            raise RuntimeError(f"{operation}: the tensors are on two devices")
        leaves_device = kwargs.get("device") is not None and torch.device(kwargs["device"]).type == "cpu"
        if "device" in kwargs:
            kwargs["device"] = torch.device("cpu")
        result = operation(*tree_map(unwrap, args), **tree_map(unwrap, kwargs))
        if leaves_device:
            transferred[result.numel()] += result.nbytes
            return result
        given = {id(t.host): t for t in tree_leaves((args, kwargs)) if isinstance(t, OnDevice) and operation._schema.is_mutable}
        return tree_map(lambda t: given[id(t)] if id(t) in given else OnDevice(t) if isinstance(t, torch.Tensor) else t, result)


def unwrap(value):
    return value.host if isinstance(value, OnDevice) else value


def copy(into, source):
    if isinstance(into, OnDevice) != isinstance(source, OnDevice):
        transferred[source.numel()] += source.nbytes
    unwrap(into).copy_(unwrap(source))
    return into


def install():
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        _setup_privateuseone_for_python_backend("second")
        library = torch.library.Library("aten", "IMPL")
        for name, create in {
            "empty.memory_format": torch.empty, "empty_strided": torch.empty_strided,
            "arange": torch.arange, "arange.start": torch.arange, "arange.start_step": torch.arange,
        }.items():
            library.impl(name, lambda *args, create=create, dtype=None, **_: OnDevice(create(*args, dtype=dtype)), "PrivateUse1")
        library.impl("_copy_from", lambda source, into, non_blocking=False: copy(into, source), "PrivateUse1")
    starling.gpu.DEVICE = "second:0"
    open_gpu = starling.gpu.Gpu.open_gpu

    # Elsewhere, PyTorch would take the word of is_available and initialise CUDA.
    def open_second(gpu):
        real = torch.cuda.is_available, torch.cuda.get_device_name
        torch.cuda.is_available, torch.cuda.get_device_name = lambda: True, lambda index: "Second device"
        try:
            return open_gpu(gpu)
        finally:
            torch.cuda.is_available, torch.cuda.get_device_name = real

    starling.gpu.Gpu.open_gpu = open_second
    return library


if os.environ.get("CUDA_VISIBLE_DEVICES") in ("0", "1"):
    LIBRARY = install()
