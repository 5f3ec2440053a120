"""Implements the experiment's `precision` key. Without that key, nothing here changes how PyTorch computes."""

from __future__ import annotations

import functools
from contextlib import ExitStack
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
