"""Finds code that takes the one module of `f.model` or `t.model` for several, and makes the independent copies that it needs."""

from __future__ import annotations

import copy
import traceback
from types import FrameType
from typing import Any, Callable, Dict, List, Optional

import torch
from torch import Tensor, nn

from .._protocol import notes
from .._reflection.user_code import is_user_file
from ..layout import Layout

_WATCH = "_starling_copy_watch"


def copy_module(module: nn.Module, layout: Layout, x: Tensor) -> nn.Module:
    """Return an independent module with the parameters `x`, shape (d)."""
    values = layout.split(x)
    duplicate = copy.deepcopy(module)
    parameters = dict(duplicate.named_parameters())
    with torch.no_grad():
        for name, value in values.items():
            parameters[name].copy_(value)
    return duplicate


class ModuleAliases:
    """Follows the calls of `model` during one method. `argument` is "f" or "t", and `read_values` returns the module's parameters."""

    def __init__(self, argument: str, module: nn.Module, read_values: Callable[[], Tensor]) -> None:
        self._argument = argument
        self._module = module
        self._read_values = read_values
        self._frames: List[FrameType] = []
        self._has_replaced = False
        self._holder = ""
        self._loaded = torch.empty(0)

    def record_load(self, x: Tensor, caller: FrameType) -> None:
        """Call this before the module gets the values `x`."""
        is_first = not self._frames
        self._frames = [frame for frame, _ in traceback.walk_stack(caller) if frame is caller or is_user_file(frame.f_code.co_filename)]
        vars(self._module).pop(_WATCH, None)
        if is_first:
            return
        before = self._read_values()
        if before.equal(x.to(before)):
            return
        self._has_replaced = True
        if holders := [name for frame in self._frames for name in self._list_holders(frame.f_locals)]:
            self._holder = holders[0]
            self._loaded = x.detach().to(before, copy=True)
            vars(self._module)[_WATCH] = _CopyWatch(caller, lambda: len(self._list_holders(caller.f_locals)) > 1)

    def check_variables(self, variables: Dict[str, Any]) -> None:
        """Fail if several of these variables, or of their elements, are the module."""
        names = self._list_holders(variables)
        containers = [name.rpartition("[")[0] for name in names]
        # One variable and one list, as in `both = [student, teacher]`, can hold the result of the same call.
        if len(set(containers)) < len(names) or (len(names) > 1 and self._holder):
            self._reject(f"{names[0]} and {names[1]} are the same module")

    def close(self) -> None:
        """Check the variables at the end of the method. Its frame still has its variables, because this object refers to it."""
        watch: Optional[_CopyWatch] = vars(self._module).pop(_WATCH, None)
        if watch is not None and watch.is_copied and not self._loaded.equal(self._read_values()):
            self._reject(f"copy.deepcopy({self._argument}.model(v)) also loaded v into {self._holder}")
        for frame in self._frames if self._has_replaced else []:
            self.check_variables(frame.f_locals)
        self._frames = []

    def _list_holders(self, variables: Dict[str, Any]) -> List[str]:
        names = [name for name, value in variables.items() if value is self._module]
        for name, value in variables.items():
            if isinstance(value, (list, tuple)):
                names += [f"{name}[{index}]" for index, item in enumerate(value) if item is self._module]
            elif isinstance(value, dict):
                names += [f"{name}[…]" for item in value.values() if item is self._module]
        return names

    def _reject(self, finding: str) -> None:
        method = f"{self._argument}.model"
        notes.reject_new(f"{finding}, because {method} always returns one object; for a separate model, use {method}(v, copy=True).")


class _CopyWatch:
    """
    As an attribute of the module, it notices a deep copy in the statement that called `model`, or while two variables hold the module.
    Any other copy follows a deliberate change of the one variable.
    """

    def __init__(self, caller: FrameType, is_shared: Callable[[], bool]) -> None:
        self._is_shared = is_shared
        self._caller = caller
        self._line = caller.f_lineno
        self.is_copied = False

    def __deepcopy__(self, memo: Any) -> None:
        self.is_copied |= self._caller.f_lineno <= self._line or self._is_shared()

    def __reduce__(self) -> Any:
        return bool, ()
