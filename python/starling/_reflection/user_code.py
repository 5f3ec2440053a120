"""Tells the user's code from libraries, and finds the names that it refers to. It reads bytecode, because a notebook has no source files."""

from __future__ import annotations

import dis
import functools
import os
import sys
import sysconfig
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import Any, Container, Dict, Iterable, Iterator, List, Set, Tuple

_LIBRARY_FOLDERS = {Path(sysconfig.get_path("stdlib")), Path(os.__file__).parent, Path(__file__).parents[1]}


def is_installed_file(path: Path) -> bool:
    """Whether a file belongs to an installed package."""
    return "site-packages" in path.parts or "dist-packages" in path.parts


@functools.lru_cache(maxsize=None)
def is_user_file(file: str) -> bool:
    """Whether a file belongs neither to Python, nor to an installed package, nor to Starling."""
    path = Path(file)
    return not is_installed_file(path) and not file.startswith("<frozen") and _LIBRARY_FOLDERS.isdisjoint(path.parents)


def is_user_class(kind: type) -> bool:
    """Whether a class was defined in one of the user's files or in a notebook."""
    name = str(kind.__module__)
    return name.startswith("__") or _is_user_module(sys.modules.get(name))


def list_methods(kind: type) -> Iterator[Tuple[str, FunctionType]]:
    """Yield the methods and property getters of a class and its bases, with their names. Those of Starling and PyTorch are left out."""
    for base in kind.__mro__:
        if str(base.__module__).partition(".")[0] in ("starling", "torch"):
            continue
        for name, value in list(vars(base).items()):
            if isinstance(value, (staticmethod, classmethod)):
                value = value.__func__
            elif isinstance(value, property):
                value = value.fget
            while isinstance(value, FunctionType):
                yield name, value
                value = getattr(value, "__wrapped__", None)


def list_uses_of_self(method: FunctionType) -> Iterator[Tuple[str, str]]:
    """Yield ("read", attribute), ("write", attribute) or ("pass", "") for each use of a method's first argument, in order."""
    if method.__code__.co_argcount > 0:
        yield from list_uses_of_variable(method, method.__code__.co_varnames[0])


def list_uses_of_variable(method: FunctionType, own: str) -> Iterator[Tuple[str, str]]:
    """Like `list_uses_of_self`, for the local variable named `own`."""
    instructions = _list_instructions(method.__code__)
    for current, following in zip(instructions, instructions[1:]):
        # From Python 3.13 on, one instruction may load two variables.
        loaded = current.argval if isinstance(current.argval, tuple) else (current.argval,)
        if not ("LOAD_FAST" in current.opname or current.opname == "LOAD_DEREF") or own not in loaded:
            continue
        if loaded[-1] == own and following.opname in ("LOAD_ATTR", "LOAD_METHOD"):
            yield "read", following.argval
        elif loaded[-1] == own and following.opname == "STORE_ATTR":
            yield "write", following.argval
        elif following.opname != "LOAD_SUPER_ATTR":
            yield "pass", ""


def calls_method(function: FunctionType, name: str) -> bool:
    """Whether a function calls a method of this name on any object, as opposed to reading such an attribute."""
    for step in _list_instructions(function.__code__):
        # From Python 3.12 on, the lowest bit of the argument marks a call.
        is_marked = sys.version_info >= (3, 12) and step.opname == "LOAD_ATTR" and (step.arg or 0) % 2 == 1
        if (is_marked or step.opname in ("LOAD_METHOD", "LOAD_SUPER_ATTR")) and step.argval == name:
            return True
    return False


class References:
    """What some classes and functions refer to, directly or through other code of the user's. Methods named in `skipped` are left out."""

    def __init__(self, roots: Iterable[Any], skipped: Container[str] = ()) -> None:
        self.names: Set[str] = set()
        """All attribute names, global names and string constants."""
        self.assigned: Set[str] = set()
        """The attributes that the code assigns to."""
        self.assigned_globals: Set[str] = set()
        self.globals: Dict[Tuple[int, str], Dict[str, Any]] = {}
        """The namespace of each global variable, by the namespace's ID and the variable's name."""
        self.classes: List[type] = []
        self.functions: List[FunctionType] = []
        self._skipped = skipped
        self._seen: Set[int] = set()
        for root in roots:
            self._visit(root)

    def _visit(self, value: Any) -> None:
        if id(value) in self._seen:
            return
        self._seen.add(id(value))
        if isinstance(value, FunctionType):
            self._visit_function(value)
            self._visit(getattr(value, "__wrapped__", None))
        elif issubclass(type(value), type):
            self.classes += [base for base in value.__mro__ if is_user_class(base) and base not in self.classes]
            for name, method in list_methods(value):
                if name not in self._skipped:
                    self._visit(method)
        else:
            self._visit(type(value))

    def _visit_function(self, function: FunctionType) -> None:
        if not is_user_file(function.__code__.co_filename):
            return
        self.functions.append(function)
        named = [step for step in _list_instructions(function.__code__) if isinstance(step.argval, str) and "FAST" not in step.opname]
        names = {step.argval for step in named}
        self.names |= names
        self.assigned |= {step.argval for step in named if step.opname == "STORE_ATTR"}
        self.assigned_globals |= {step.argval for step in named if step.opname == "STORE_GLOBAL"}
        for step in named:
            if step.opname in ("LOAD_GLOBAL", "STORE_GLOBAL"):
                self._visit_global(function.__globals__, step.argval, names)

    def _visit_global(self, namespace: Dict[str, Any], name: str, attributes: Set[str]) -> None:
        value = namespace.get(name)
        if _is_user_module(value):
            for attribute in sorted(attributes & set(vars(value))):
                self._visit_global(vars(value), attribute, attributes - {attribute})
        elif not name.startswith("__"):
            self.globals[id(namespace), name] = namespace
            self._visit(value)


def _is_user_module(value: Any) -> bool:
    file = vars(value).get("__file__") if isinstance(value, ModuleType) else None
    return isinstance(file, str) and os.path.isabs(file) and is_user_file(file)


@functools.lru_cache(maxsize=4096)
def _list_instructions(code: CodeType) -> List[dis.Instruction]:
    instructions = [step for step in dis.get_instructions(code) if step.opname != "EXTENDED_ARG"]
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            instructions += _list_instructions(constant)
    return instructions
