"""Implements the experiment's `precision` key. Without that key, nothing here changes how PyTorch computes."""

from __future__ import annotations

import functools
from contextlib import ExitStack, suppress
from typing import Any, Callable, Optional, TypeVar, cast

import torch

from .memory_fill import SkipFilling

Function = TypeVar("Function", bound=Callable[..., Any])


class Autocast:
    """Runs forward passes and losses under `torch.autocast` if the precision is bfloat16."""

    def __init__(self, precision: Optional[str] = None, device: Optional[torch.device] = None) -> None:
        self.is_enabled = precision == "bfloat16"
        self._device_type = "cpu" if device is None else device.type

    def call(self, function: Callable[..., Any], *arguments: Any, **keywords: Any) -> Any:
        """Return the function's result. The backward pass must run outside of this call."""
        if not self.is_enabled:
            return function(*arguments, **keywords)
        with getattr(torch, "autocast")(self._device_type, torch.bfloat16):
            return function(*arguments, **keywords)


class Flags:
    """The flags that `set_flags` changes, as they are when this is created. cuDNN's benchmarking counts as off."""

    def __init__(self) -> None:
        self._values: tuple[str, bool] | None = None
        # A plug-in that sets `fp32_precision` cannot be used with the key, so nothing changes its flags.
        with suppress(RuntimeError):
            self._values = torch.get_float32_matmul_precision(), bool(torch.backends.cudnn.allow_tf32)

    def apply(self) -> ExitStack:
        """Set the flags to these values, and return what restores the current ones."""
        undo = ExitStack()
        _set_attribute(undo, torch.backends.cudnn, "benchmark", False)
        if self._values is not None:
            undo.callback(torch.set_float32_matmul_precision, torch.get_float32_matmul_precision())
            getattr(torch, "set_float32_matmul_precision")(self._values[0])
            _set_attribute(undo, torch.backends.cudnn, "allow_tf32", self._values[1])
        return undo


def under_autocast(method: Function) -> Function:
    """Decorate a method of an object that has an `autocast`."""

    @functools.wraps(method)
    def call(self: Any, *arguments: Any, **keywords: Any) -> Any:
        return self.autocast.call(method, self, *arguments, **keywords)

    return cast(Function, call)


def set_flags(precision: str, wants_benchmark: bool) -> ExitStack:
    """Set PyTorch's global flags, and return what restores them for the next experiment. `wants_benchmark` is the plug-in's own flag."""
    cudnn: Any = torch.backends.cudnn
    undo = ExitStack()
    try:
        undo.callback(torch.set_float32_matmul_precision, torch.get_float32_matmul_precision())
        _set_attribute(undo, cudnn, "allow_tf32", precision == "tf32")
    except RuntimeError:
        raise ValueError("precision: the plug-in sets PyTorch's fp32_precision itself; remove that line or this key") from None
    getattr(torch, "set_float32_matmul_precision")("high" if precision == "tf32" else "highest")
    _set_attribute(undo, cudnn, "benchmark", cudnn.benchmark or wants_benchmark)
    undo.enter_context(SkipFilling())
    return undo


def describe_flags(precision: str, is_on_gpu: bool) -> str:
    """Return the part of the kernel signature that has the precision and the flags that are in effect."""
    cudnn: Any = torch.backends.cudnn
    is_deterministic = getattr(torch, "are_deterministic_algorithms_enabled")()
    parts = [f"precision {precision}", f"deterministic {_describe_flag(is_deterministic)}"]
    if is_on_gpu:
        parts.append(f"cudnn {cudnn.version() if cudnn.enabled else 'off'}")
        parts.append(f"cudnn.deterministic {_describe_flag(cudnn.deterministic)}")
        parts.append(f"cudnn.benchmark {_describe_flag(cudnn.benchmark)}")
    return ", ".join(parts)


def _set_attribute(undo: ExitStack, holder: Any, name: str, value: bool) -> None:
    undo.callback(setattr, holder, name, getattr(holder, name))
    setattr(holder, name, value)


def _describe_flag(value: bool) -> str:
    return "on" if value else "off"
