"""
Lists what a Python object refers to, and prepares its restoration. All checks for hidden state use this walker, with their own limits.

With `enters_libraries`, it looks into almost every object. Otherwise it enters only the user's objects, containers, modules and optimisers.
"""

from __future__ import annotations

import argparse
import array
import functools
import gc
import io
import os
import random
import sys
import threading
from collections import deque
from itertools import islice
from pathlib import PurePath
from types import BuiltinMethodType, CellType, FunctionType, GeneratorType, MemberDescriptorType, MethodType, MethodWrapperType, ModuleType
from types import SimpleNamespace
from typing import Any, Callable, Dict, Iterable, Iterator, List, NamedTuple, Optional, Tuple

import numpy as np

from .._reflection.user_code import is_user_class, is_user_file

SCALARS = (type(None), bool, int, float, complex, str, bytes, PurePath, np.generic)
CONTAINERS = (dict, list, tuple, set, frozenset, deque)
BYTE_ARRAYS = (bytearray, array.array)
GENERATORS = (random.Random, np.random.RandomState, np.random.Generator)
MISSING = object()

STATELESS_PACKAGES = {"builtins", "torch", "numpy", "starling", "typing", "abc", "collections", "enum", "functools", "types"}
"""The classes and functions of these packages keep nothing for the user's code."""

# Their objects lead to most of the process.
_OPAQUE_PACKAGES = {"starling", "logging", "typing", "_abc"}
_UNNAMED_STEPS = {None, "_modules", "_parameters", "_buffers", "cell_contents"}

Children = Iterable[Tuple[Any, Any]]
"""Objects, each after its attribute name, its key or None."""


class Variable(NamedTuple):
    """An entry of a dict, an attribute of a class or Python module, or a slot. A change to a quiet one is common and gets no note."""

    holder: Any
    name: str
    is_quiet: bool = False

    def read(self) -> Any:
        """Return the value, or `MISSING`."""
        if type(self.holder) is CellType or self.name in list_slots(self.holder):
            return _read_slot(self.holder, self.name)
        return (self.holder if isinstance(self.holder, dict) else vars(self.holder)).get(self.name, MISSING)

    def write(self, value: Any) -> None:
        """Set the variable to a result of `read`."""
        if value is self.read():
            return
        is_entry = isinstance(self.holder, dict) and self.name not in list_slots(self.holder)
        # A frozen dataclass rejects setattr.
        base: Any = type if isinstance(self.holder, type) else object
        if is_entry and value is MISSING:
            del self.holder[self.name]
        elif is_entry:
            self.holder[self.name] = value
        elif value is MISSING:
            base.__delattr__(self.holder, self.name)
        else:
            base.__setattr__(self.holder, self.name, value)


def walk(root: Any, expand: Callable[[Any], Children], seen: Dict[int, Any], name: str = "") -> Iterator[Tuple[str, Any]]:
    """Yield scalars and all objects that are not yet in `seen`, breadth first. If the root has a `name`, each comes with its path."""
    queue = deque([(name, root)])
    while queue:
        path, value = queue.popleft()
        if issubclass(type(value), SCALARS):
            yield path, value
        elif id(value) not in seen:
            seen[id(value)] = value
            yield path, value
            queue.extend((f"{path}.{step}" if path and step not in _UNNAMED_STEPS else path, child) for step, child in expand(value))


def list_children(value: Any, enters_libraries: bool, max_items: Optional[int] = None) -> Children:
    """Return what an object refers to, with at most `max_items` items of a container."""
    is_open = _is_open(value, enters_libraries)
    if isinstance(value, FunctionType) and not is_open:
        # A decorator such as torch.no_grad() keeps the user's function.
        return [(None, value.__closure__ if enters_libraries else vars(value).get("__wrapped__"))]
    children = list(islice(_list_contents(value), max_items))
    if is_open:
        if isinstance(value, type):
            children.append((None, value.__bases__))
        elif not isinstance(value, ModuleType):
            attributes = getattr(value, "__dict__", None)
            children += [(None, attributes if isinstance(attributes, dict) else None), (None, type(value))]
        children += [(name, None if member is MISSING else member) for name, member in read_members(value).items()]
    return children


def read_members(value: Any) -> Dict[str, Any]:
    """Return the variables that an object does not keep in an ordinary dict: slots, and those of a class, closure or Python module."""
    if isinstance(value, type):
        return {name: member for name, member in vars(value).items() if not name.startswith("__") or _is_user_function(member)}
    if isinstance(value, ModuleType):
        return {name: member for name, member in vars(value).items() if isinstance(member, SCALARS)}
    names = ["cell_contents"] if type(value) is CellType else list_slots(value)
    return {name: _read_slot(value, name) for name in names}


def prepare_undo(value: Any, enters_libraries: bool) -> Iterator[Callable[[], Any]]:
    """Yield functions that restore an object in place, without its children. They may be called repeatedly. Iterators have none."""
    if _is_open(value, enters_libraries):
        yield functools.partial(_restore_members, value, read_members(value))
    if isinstance(value, dict):
        yield functools.partial(_restore_dict, value, dict(value))
    elif isinstance(value, (list, set, deque)):
        yield functools.partial(_restore_items, value, list(value))
    elif isinstance(value, BYTE_ARRAYS):
        yield functools.partial(value.__setitem__, slice(None), value[:])
    elif is_torch(value, "Tensor") and str(value.layout) == "torch.strided":
        yield functools.partial(_restore_tensor, value, value.detach().clone())
    elif isinstance(value, np.ndarray) and value.flags.writeable:
        yield functools.partial(np.copyto, value, value.copy())
    elif isinstance(value, np.random.RandomState) or is_torch(value, "Generator"):
        yield functools.partial(value.set_state, value.get_state())
    elif isinstance(value, np.random.Generator):
        yield functools.partial(setattr, value.bit_generator, "state", value.bit_generator.state)
    elif isinstance(value, random.Random) and not isinstance(value, random.SystemRandom):
        yield functools.partial(value.setstate, value.getstate())


def list_slots(value: Any) -> List[str]:
    """Return the attribute names of the slots of an object's class and its bases."""
    bases = [vars(base) for base in type(value).__mro__ if "__slots__" in vars(base)]
    return [name for base in bases for name, member in base.items() if isinstance(member, MemberDescriptorType)]


def list_global_generators() -> List[Any]:
    """Return the random number generators that Starling seeds, which therefore hold no hidden state."""
    return [getattr(random, "_inst"), getattr(np.random.mtrand, "_rand"), getattr(sys.modules.get("torch"), "default_generator", None)]


def is_iterator(value: Any) -> bool:
    """Whether an object is an iterator other than a file."""
    return hasattr(type(value), "__next__") and not isinstance(value, io.IOBase)


def is_torch(value: Any, name: str, module: str = "torch") -> bool:
    """Whether a value is an instance of a PyTorch class. The worker of a starling.Client need not have PyTorch."""
    return issubclass(type(value), getattr(sys.modules.get(module), name, ()))


def find_package(module_name: Any) -> str:
    """Return the first part of a module's name."""
    return str(module_name).partition(".")[0]


# Whether the attributes of an object are looked into. The items of a container always are.
def _is_open(value: Any, enters_libraries: bool) -> bool:
    kind = type(value)
    if kind in CONTAINERS or issubclass(kind, SCALARS):
        return False
    if isinstance(value, ModuleType):
        return is_user_file(vars(value).get("__file__") or os.__file__)
    if isinstance(value, (type, FunctionType)):
        if enters_libraries:
            return find_package(value.__module__) not in (*STATELESS_PACKAGES, *_OPAQUE_PACKAGES, "threading")
        return is_user_class(value) if isinstance(value, type) else _is_user_function(value)
    if enters_libraries:
        return find_package(kind.__module__) not in _OPAQUE_PACKAGES and not isinstance(value, (threading.Thread, threading.Condition))
    return (
        isinstance(value, (CellType, SimpleNamespace, argparse.Namespace)) or is_user_class(kind) or is_torch(value, "Module", "torch.nn")
        or kind.__module__ in ("collections", "types") or str(kind.__module__).startswith("torch.optim")
    )


def _is_user_function(value: Any) -> bool:
    return isinstance(value, FunctionType) and is_user_file(value.__code__.co_filename)


def _list_contents(value: Any) -> Children:
    if isinstance(value, dict):
        return dict.items(value)
    if isinstance(value, FunctionType):
        return [(None, value.__defaults__), (None, value.__kwdefaults__), *zip(value.__code__.co_freevars, value.__closure__ or ())]
    if isinstance(value, GeneratorType):
        return [(None, value.gi_yieldfrom), *getattr(value.gi_frame, "f_locals", {}).items()]
    return ((None, item) for item in _list_items(value))


def _list_items(value: Any) -> Iterable[Any]:
    if isinstance(value, CONTAINERS):
        return value
    if isinstance(value, np.ndarray) and value.dtype == object:
        return value.flat
    if isinstance(value, (MethodType, BuiltinMethodType, MethodWrapperType, staticmethod, classmethod)):
        return [getattr(value, "__self__", None), getattr(value, "__func__", None)]
    if isinstance(value, functools.partial):
        return [value.func, value.args, value.keywords]
    # Only the garbage collector knows the source of an iterator such as map or cycle.
    return gc.get_referents(value) if is_iterator(value) and type(value).__module__ in ("builtins", "itertools") else []


def _read_slot(holder: Any, name: str) -> Any:
    try:
        return object.__getattribute__(holder, name)
    except (AttributeError, ValueError):      # not assigned yet
        return MISSING


def _are_identical(first: Iterable[Any], second: Iterable[Any]) -> bool:
    return list(map(id, first)) == list(map(id, second))


def _restore_members(target: Any, content: Dict[str, Any]) -> None:
    # A new scalar of a Python module may have replaced an object that was not saved.
    for name in content if isinstance(target, ModuleType) else {*content, *read_members(target)}:
        Variable(target, name).write(content.get(name, MISSING))


def _restore_dict(target: Dict[Any, Any], content: Dict[Any, Any]) -> None:
    if not _are_identical(target, content) or not _are_identical(target.values(), content.values()):
        target.clear()
        for key, item in content.items():
            target[key] = item


def _restore_items(target: Any, content: List[Any]) -> None:
    if not _are_identical(target, content):
        target.clear()
        (target.update if isinstance(target, set) else target.extend)(content)


def _restore_tensor(target: Any, content: Any) -> None:
    if target.shape != content.shape or target.dtype != content.dtype:
        target.data = content.clone()
    elif not target.equal(content) and not target.allclose(content, rtol=0, atol=0, equal_nan=True):
        target.data.copy_(content)
