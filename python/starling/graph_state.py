"""
Finds everything in which a forward pass could remember something until the next call, compares it, and restores it.

Unlike the fingerprints of `object_state`, these cover all contents, because a missed counter would silently change the model.
"""

from __future__ import annotations

import dis
import functools
import os
import pickle
import random
import sys
import zlib
from collections import deque
from types import BuiltinMethodType, CellType, CodeType, FunctionType, MemberDescriptorType, MethodType, ModuleType
from typing import Any, Callable, Dict, Iterable, Iterator, List, Optional, Set, Tuple

import numpy as np
import torch
from torch import Tensor, nn

from .graph_builder import Tensors
from .graph_format import Unsupported
from .object_state import SCALARS
from .placement import are_equal
from .user_code import is_user_file
from .variable_watch import Variable

_MAX_OBJECTS = 500_000

# The classes and functions of these packages keep nothing for a module.
_STATELESS_PACKAGES = {"builtins", "torch", "numpy", "starling", "typing", "abc", "collections", "enum", "functools", "types"}
# Their objects lead to most of the process.
_OPAQUE_PACKAGES = {"starling", "logging", "threading", "typing", "_abc"}
_GENERATORS = (random.Random, np.random.RandomState, np.random.Generator)
_LAYER_TABLES = ("_modules", "_parameters", "_buffers")

Children = Iterable[Tuple[str, Any]]


class PythonState:
    """The attributes, classes and closures of a module, and the global variables that its code has used."""

    def __init__(self, module: nn.Module, tensors: Tensors) -> None:
        self._module = module
        self._tensors = tensors
        self._globals: Dict[Tuple[int, str], Variable] = {}
        self._known_code: Set[CodeType] = set()
        self._saved: Dict[int, Any] = {}
        self._undo: List[Callable[[], Any]] = []
        self._back_up("self", module)

    def add_globals(self, code: CodeType, namespace: Dict[str, Any]) -> None:
        """Watch the global variables of a function that is about to run, and what it names in imported modules."""
        if code in self._known_code:
            return
        self._known_code.add(code)
        steps = list(dis.get_instructions(code))
        names = {step.argval for step in steps if step.opname in ("LOAD_GLOBAL", "STORE_GLOBAL")}
        for name in sorted(names):
            self._add_global(namespace, name, code)
        for name in code.co_names:
            # A function may also import a module itself.
            if name in sys.modules and any(step.opname == "IMPORT_NAME" and step.argval == name for step in steps):
                self._add_global(sys.modules, name, code)

    def read(self) -> Dict[str, Any]:
        """Return a summary of each object, by a path such as `self.block.calls`."""
        seen: Dict[int, Any] = {}
        roots = [("self", self._module), *((variable.name, variable.read()) for variable in self._globals.values())]
        summaries: Dict[str, Any] = {}
        for name, root in roots:
            for path, value in self._walk(name, root, seen):
                summaries.setdefault(path, []).append(self._summarise(path, value))
        return summaries

    def find_change(self, before: Dict[str, Any]) -> Optional[str]:
        """Return the path of an object that differs from a result of `read`."""
        now = self.read()
        return next((path for path in before if now.get(path) != before[path]), None)

    def restore(self) -> None:
        """Undo the changes to containers, arrays, tensors and generators. Parameters and changing buffers keep their values."""
        for undo in reversed(self._undo):
            undo()

    def _add_global(self, namespace: Dict[str, Any], name: str, code: CodeType) -> None:
        variable = Variable(namespace, name)
        value = variable.read()
        if (id(namespace), name) not in self._globals:
            self._globals[id(namespace), name] = variable
            self._undo.append(functools.partial(variable.write, value))
            self._back_up(name, value)
        pending = [value]
        for imported in pending:
            if isinstance(imported, ModuleType) and _find_package(imported.__name__) not in (*_STATELESS_PACKAGES, "sys", "os"):
                for attribute in code.co_names:
                    member = vars(imported).get(attribute)
                    if not isinstance(member, ModuleType):
                        self._add_global(vars(imported), attribute, code)
                    elif member not in pending:
                        pending.append(member)

    def _back_up(self, name: str, root: Any) -> None:
        for path, value in self._walk(name, root, self._saved):
            if hasattr(type(value), "__next__"):
                raise Unsupported(f"{path} is an iterator, which forward could advance")
            if id(value) not in self._tensors.names and (undo := _prepare_undo(value)):
                self._undo.append(undo)
            for slot, content in _list_slots(value):
                self._undo.append(functools.partial(_restore_slot, value, slot, content))

    def _walk(self, name: str, root: Any, seen: Dict[int, Any]) -> Iterator[Tuple[str, Any]]:
        queue = deque([(name, root)])
        while queue:
            path, value = queue.popleft()
            if isinstance(value, SCALARS) or id(value) in self._tensors.activations:
                yield path, value
            elif id(value) not in seen:
                seen[id(value)] = value
                if len(seen) > _MAX_OBJECTS:
                    raise Unsupported(f"{name} holds too many objects to check whether forward changes them")
                yield path, value
                queue.extend((path + suffix, child) for suffix, child in _list_children(value))

    def _summarise(self, path: str, value: Any) -> Any:
        if isinstance(value, SCALARS):
            return repr(value)
        if id(value) in self._tensors.names:
            return self._tensors.names[id(value)]
        # A stored activation is harmless, because the recorder rejects a later call that reads it.
        if id(value) in self._tensors.activations:
            return "activation"
        if isinstance(value, Tensor):
            dense = value.detach() if value.layout == torch.strided else value.detach().to_dense()
            return value.shape, zlib.crc32(dense.reshape(-1).contiguous().view(torch.uint8).numpy().tobytes())
        if isinstance(value, (dict, list, tuple, set, frozenset, deque)):
            return len(value)
        if isinstance(value, torch.Generator):
            return value.get_state().numpy().tobytes()
        if isinstance(value, (type, FunctionType, ModuleType)):
            return getattr(value, "__code__", None) or value.__name__
        if hasattr(type(value), "__next__"):
            raise Unsupported(f"{path} is an iterator, which forward could advance")
        if (hasattr(value, "__dict__") or hasattr(value, "__slots__")) and not isinstance(value, _GENERATORS):
            return type(value)
        try:
            return pickle.dumps(value)
        except Exception:
            return type(value)


def _find_package(module_name: Any) -> str:
    return str(module_name).partition(".")[0]


def _list_children(value: Any) -> Children:
    # Most objects of a module are plain containers, which have neither attributes nor slots.
    if type(value) in (dict, list, tuple, set):
        return _list_contents(value)
    if isinstance(value, ModuleType):
        is_user_module = is_user_file(vars(value).get("__file__") or os.__file__)
        return [(f".{name}", item) for name, item in vars(value).items() if isinstance(item, SCALARS)] if is_user_module else []
    if _find_package(type(value).__module__) in _OPAQUE_PACKAGES:
        return []
    if isinstance(value, (type, FunctionType)) and _find_package(value.__module__) in (*_STATELESS_PACKAGES, *_OPAQUE_PACKAGES):
        # A decorator such as torch.no_grad() keeps the user's function in its closure.
        return [("", value.__closure__)] if isinstance(value, FunctionType) else []
    if isinstance(value, type):
        members = [(f".{name}", member) for name, member in vars(value).items() if not name.startswith("__")]
        return [*members, ("", value.__bases__)]
    return [*_list_contents(value), *_list_attributes(value)]


def _list_contents(value: Any) -> Children:
    if isinstance(value, dict):
        return [("" if key in _LAYER_TABLES else f".{key}", item) for key, item in dict.items(value)]
    if isinstance(value, (list, tuple, set, frozenset, deque)):
        return [("", item) for item in value]
    if isinstance(value, FunctionType):
        cells = [(f".{name}", cell) for name, cell in zip(value.__code__.co_freevars, value.__closure__ or ())]
        return [*cells, ("", value.__defaults__), ("", value.__kwdefaults__)]
    if isinstance(value, CellType):
        return [("", content) for content in _read_cell(value)]
    if isinstance(value, MethodType):
        return [("", value.__self__), ("", value.__func__)]
    if isinstance(value, BuiltinMethodType):
        return [("", value.__self__)]
    if isinstance(value, (staticmethod, classmethod)):
        return [("", value.__func__)]
    if isinstance(value, functools.partial):
        return [("", value.func), ("", value.args), ("", value.keywords)]
    return []


def _list_attributes(value: Any) -> Iterator[Tuple[str, Any]]:
    kind = type(value)
    attributes = getattr(value, "__dict__", None)
    if isinstance(attributes, dict):
        yield "", attributes
    if _find_package(kind.__module__) not in _STATELESS_PACKAGES:
        yield "", kind
    for name, content in _list_slots(value):
        yield f".{name}", content


def _list_slots(value: Any) -> Iterator[Tuple[str, Any]]:
    if _find_package(type(value).__module__) in _STATELESS_PACKAGES or isinstance(value, SCALARS):
        return
    for base in type(value).__mro__:
        if "__slots__" in vars(base):
            names = [name for name, member in vars(base).items() if isinstance(member, MemberDescriptorType)]
            yield from ((name, getattr(value, name, None)) for name in names)


def _read_cell(cell: Any) -> List[Any]:
    try:
        return [cell.cell_contents]
    except ValueError:      # not assigned yet
        return []


def _prepare_undo(value: Any) -> Optional[Callable[[], Any]]:
    if isinstance(value, dict):
        return functools.partial(_restore_dict, value, dict(value))
    if isinstance(value, (list, set, deque)):
        return functools.partial(_restore_items, value, list(value))
    if isinstance(value, type) and _list_children(value):
        return functools.partial(_restore_class, value, dict(vars(value)))
    if isinstance(value, CellType) and _read_cell(value):
        return functools.partial(setattr, value, "cell_contents", value.cell_contents)
    if isinstance(value, Tensor) and value.layout == torch.strided:
        return functools.partial(_restore_tensor, value, value.detach().clone())
    if isinstance(value, np.ndarray) and value.flags.writeable:
        return functools.partial(np.copyto, value, value.copy())
    if isinstance(value, random.Random) and not isinstance(value, random.SystemRandom):
        return functools.partial(value.setstate, value.getstate())
    if isinstance(value, (np.random.RandomState, torch.Generator)):
        return functools.partial(value.set_state, value.get_state())
    if isinstance(value, np.random.Generator):
        return functools.partial(setattr, value.bit_generator, "state", value.bit_generator.state)
    return None


def _are_identical(first: Iterable[Any], second: Iterable[Any]) -> bool:
    return list(map(id, first)) == list(map(id, second))


def _restore_dict(target: Dict[Any, Any], content: Dict[Any, Any]) -> None:
    if not _are_identical(target, content) or not _are_identical(target.values(), content.values()):
        target.clear()
        for key, item in content.items():
            target[key] = item


def _restore_items(target: Any, content: List[Any]) -> None:
    if not _are_identical(target, content):
        target.clear()
        (target.update if isinstance(target, set) else target.extend)(content)


def _restore_class(target: type, content: Dict[str, Any]) -> None:
    for name in [name for name in vars(target) if name not in content and not name.startswith("__")]:
        delattr(target, name)
    for name, member in content.items():
        Variable(target, name).write(member)


def _restore_slot(target: Any, name: str, content: Any) -> None:
    if getattr(target, name, None) is not content:
        setattr(target, name, content)


def _restore_tensor(target: Tensor, content: Tensor) -> None:
    if target.shape != content.shape or target.dtype != content.dtype:
        target.data = content
    elif not are_equal(target, content):
        target.data.copy_(content)
