"""
Finds everything in which a forward pass could remember something until the next call, compares it, and restores it.

Unlike the fingerprints of `object_state`, these cover all contents, because a missed counter would silently change the model.
"""

from __future__ import annotations

import dis
import functools
import pickle
import sys
import zlib
from types import CodeType, FunctionType, ModuleType
from typing import Any, Callable, Dict, Iterator, List, Optional, Set, Tuple

import torch
from torch import Tensor, nn

from .._state.walker import CONTAINERS, GENERATORS, SCALARS, STATELESS_PACKAGES, Children, Variable, find_package, list_children, prepare_undo, walk
from .graph_builder import Tensors
from .graph_format import Unsupported

_MAX_OBJECTS = 500_000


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
            if isinstance(imported, ModuleType) and find_package(imported.__name__) not in (*STATELESS_PACKAGES, "sys", "os"):
                for attribute in code.co_names:
                    member = vars(imported).get(attribute)
                    if not isinstance(member, ModuleType):
                        self._add_global(vars(imported), attribute, code)
                    elif member not in pending:
                        pending.append(member)

    def _back_up(self, name: str, root: Any) -> None:
        for path, value in self._walk(name, root, self._saved):
            _reject_iterator(path, value)
            if id(value) not in self._tensors.names:
                self._undo.extend(prepare_undo(value, enters_libraries=True))

    def _walk(self, name: str, root: Any, seen: Dict[int, Any]) -> Iterator[Tuple[str, Any]]:
        def expand(value: Any) -> Children:
            if len(seen) > _MAX_OBJECTS:
                raise Unsupported(f"{name} holds too many objects to check whether forward changes them")
            if id(value) in self._tensors.activations:
                del seen[id(value)]     # every path to an activation is listed
                return []
            return list_children(value, enters_libraries=True)

        return walk(root, expand, seen, name)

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
        if isinstance(value, CONTAINERS):
            return len(value)
        if isinstance(value, torch.Generator):
            return value.get_state().numpy().tobytes()
        if isinstance(value, (type, FunctionType, ModuleType)):
            return getattr(value, "__code__", None) or value.__name__
        _reject_iterator(path, value)
        if (hasattr(value, "__dict__") or hasattr(value, "__slots__")) and not isinstance(value, GENERATORS):
            return type(value)
        try:
            return pickle.dumps(value)
        except Exception:
            return type(value)


def _reject_iterator(path: str, value: Any) -> None:
    if hasattr(type(value), "__next__"):
        raise Unsupported(f"{path} is an iterator, which forward could advance")
