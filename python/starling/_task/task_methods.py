"""Finds the optional methods of a task. They are not attributes of `Task`, because their absence selects Starling's own training."""

from __future__ import annotations

import inspect
from typing import Any, List, Optional, Sequence

from .._reflection import options
from .._reflection.method_errors import create_method_error
from ..task import Task

_ARGUMENTS = {
    "fit": ["model", "loader", "step"],
    "optimizer": ["model", "rate"],
    "evaluate": ["model", "loader"],
    "sample_weights": ["data"],
}


def find_methods(task: Any, recorded: Optional[Sequence[str]]) -> List[str]:
    """
    Return the optional methods and arguments that Starling uses. `recorded` are those of a run that has started, or None.

    Raises TypeError if a method has another number of arguments, or if the task lacks a recorded one.
    """
    if not isinstance(task, Task):
        return []
    names = [name for name in _ARGUMENTS if _is_method(task, name) and (recorded is None or name in recorded)]
    if recorded is None and {"fit", "optimizer"} <= set(names):
        names.remove("optimizer")
    for name in names:
        _check_arguments(task, name)
    for method, argument in ("loss", "step"), ("collate", "train"):
        parameter = options.signature(getattr(task, method)).parameters.get(argument)
        name = f"{method}_{argument}"
        if parameter is not None and (recorded is None or name in recorded or parameter.default is options.EMPTY):
            names.append(name)
    if missing := [name for name in recorded or () if name not in (*names, "none")]:
        raise TypeError(f"model.task_methods: {type(task).__name__} does not define {missing[0]}; give the code that the run started with")
    return names


def list_notes(task: Any, methods: Sequence[str]) -> List[str]:
    """Return a note if a task has an `optimizer` that neither Starling nor its `fit` calls."""
    if "fit" not in methods or not _is_method(task, "optimizer") or "optimizer" in inspect.unwrap(task.fit).__code__.co_names:
        return []
    return [f"{type(task).__name__}.optimizer is not called by Starling, because the task has a fit; call it there."]


def find_python_reason(kind: type) -> Optional[str]:
    """Return why the class of a task rules out the native kernels, or None if its model and data decide."""
    for name in "collate", "loss", "weight", "outputs", "metrics":
        if getattr(kind, name) is not getattr(Task, name):
            return f"it defines {name}"
    for name in _ARGUMENTS:
        if inspect.isfunction(getattr(kind, name, None)):
            return f"it defines {name}"
    if isinstance(getattr(kind, "state", None), (list, tuple)):
        return "it declares a state"
    return None


# A property is not evaluated, and a class such as torch.optim.Adam is not a method.
def _is_method(task: Task, name: str) -> bool:
    value = inspect.getattr_static(task, name, None)
    return inspect.isfunction(getattr(value, "__func__", value))


def _check_arguments(task: Task, name: str) -> None:
    try:
        options.signature(getattr(task, name)).bind(*_ARGUMENTS[name])
    except TypeError:
        problem = f" must take the arguments (self, {', '.join(_ARGUMENTS[name])}); if Starling should not call it, rename it"
        raise create_method_error(type(task), name, problem) from None
