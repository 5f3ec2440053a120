"""Loads a Python plug-in and describes its classes, so that an experiment file can name them."""

from __future__ import annotations

import importlib.util
import inspect
import sys
import traceback
import typing
from pathlib import Path
from types import ModuleType
from typing import Any, Dict, Iterator, List, Optional, Tuple, Type

from torch import nn
from torch.utils.data import Dataset

from .algorithm import Algorithm

# Arguments of a module that follow from the data.
TOLD = ("features", "classes", "image")

# What a data set is asked twice with: True for training samples, False for test samples.
SPLIT = "train"

# How the engine calls the types that an option may have.
_KINDS: Dict[Any, str] = {bool: "Boolean", int: "Integer", float: "Number", str: "Text"}


class Program:
    """A plug-in: the user's Python file."""

    def __init__(self, path: Path) -> None:
        self.path, self._home = path, path.parent

    def load(self) -> None:
        """Import the file as a module named after it."""
        sys.path.insert(0, str(self._home))
        name = self.path.stem if self.path.stem not in sys.modules else f"program_{self.path.stem}"
        spec = importlib.util.spec_from_file_location(name, self.path)
        assert spec is not None and spec.loader is not None
        self._module = importlib.util.module_from_spec(spec)
        sys.modules[name] = self._module
        spec.loader.exec_module(self._module)

    def make(self, kind: str, *arguments: Any, **options: Any) -> Any:
        """Create an instance of the plug-in's class named `kind`."""
        return getattr(self._module, kind)(*arguments, **options)

    def told(self, kind: str) -> List[str]:
        """Return the names of the module's constructor arguments that are filled in from the data."""
        return [name for name in _parameters(getattr(self._module, kind)) if name in TOLD]

    def samples(self, kind: str, options: Dict[str, Any]) -> Tuple[Any, Optional[Any]]:
        """Return the training and test datasets, or the whole dataset and None if its constructor has no `train` argument."""
        if SPLIT not in _parameters(getattr(self._module, kind)):
            return self.make(kind, **options), None
        return self.make(kind, **options, **{SPLIT: True}), self.make(kind, **options, **{SPLIT: False})

    def describe(self) -> Dict[str, Any]:
        """Describe the plug-in's models, data sources, algorithms and local imports for the engine."""
        return {
            "models": [
                [kind.__name__, _summary(kind), _options(kind, TOLD)] for kind in self._classes(nn.Module)
            ],
            "sources": [
                [kind.__name__, _summary(kind), _options(kind, (SPLIT,))] for kind in self._classes(Dataset)
            ],
            "algorithms": [
                [kind.__name__, _summary(kind), list(_attributes(kind)), vectors(kind), kind.passes] for kind in self._classes(Algorithm)
            ],
            "imports": sorted(self._imports()),
        }

    def explain(self, failure: BaseException) -> str:
        """Format an exception as `net.py:11: TypeError: …`, followed by the last line of the user's code in the traceback."""
        frames = [frame for frame in traceback.extract_tb(failure.__traceback__) if self._is_own(Path(frame.filename))]
        what = f"{type(failure).__name__}: {failure}"
        if isinstance(failure, SyntaxError) and failure.filename and self._is_own(Path(failure.filename)):
            return f"{self._name(failure.filename)}:{failure.lineno}: {type(failure).__name__}: {failure.msg}"
        return f"{self._name(frames[-1].filename)}:{frames[-1].lineno}: {what}\n    {frames[-1].line}" if frames else f"{self.path.name}: {what}"

    def _classes(self, base: Type[Any]) -> List[Any]:
        own = [kind for kind in vars(self._module).values() if isinstance(kind, type) and kind.__module__ == self._module.__name__]
        return [kind for kind in own if issubclass(kind, base)]

    def _imports(self) -> Iterator[str]:
        for module in list(sys.modules.values()):
            file = getattr(module, "__file__", None) if isinstance(module, ModuleType) else None
            if file and file.endswith(".py") and module is not self._module and self._is_own(Path(file)):
                yield self._name(file)

    def _is_own(self, file: Path) -> bool:
        inside = self._home in file.parents and not {"site-packages", "dist-packages"} & set(file.parts)
        return inside and Path(__file__).parent not in file.parents

    def _name(self, file: str) -> str:
        return Path(file).relative_to(self._home).as_posix()


def vectors(kind: Type[Algorithm]) -> List[List[str]]:
    """Return four lists of argument names: the server state sent to clients, the client state, all server state, and the clients' updates."""

    def of(method: Any) -> Tuple[List[str], List[str]]:
        names = list(inspect.signature(method).parameters.values())[2:]
        return [p.name for p in names if p.kind is not p.KEYWORD_ONLY], [p.name for p in names if p.kind is p.KEYWORD_ONLY]

    (down, own), (kept, up) = of(kind.client), of(kind.server)
    if not down or down[:1] != kept[:1]:
        raise TypeError(
            f"{kind.__name__}: client and server must take the model as their first vector, under the same name; found {down[:1]} and {kept[:1]}"
        )
    if missing := [name for name in down if name not in kept]:
        raise TypeError(
            f"{kind.__name__}.client takes {', '.join(missing)} from the server, but the server state is only {', '.join(kept)}; "
            "add the missing positional arguments to server, or make them keyword-only in client if they are client state"
        )
    if not up:
        raise TypeError(f"{kind.__name__}.server receives no updates; declare them as keyword-only arguments, as in server(self, t, x, *, dx)")
    if both := [name for name in own if name in up]:
        raise TypeError(f"{kind.__name__}: {', '.join(both)} is used both for an update and for client state; use two different names")
    return [down, own, kept, up]


def _summary(kind: Any) -> str:
    lines = (vars(kind).get("__doc__") or "").strip().splitlines()
    return str(lines[0] if lines else kind.__name__)


def _parameters(kind: Any) -> Dict[str, inspect.Parameter]:
    return dict(inspect.signature(kind).parameters)


def _options(kind: Any, told: Tuple[str, ...]) -> List[List[Any]]:
    fixed = (inspect.Parameter.VAR_POSITIONAL, inspect.Parameter.VAR_KEYWORD)
    given = [p for p in _parameters(kind).values() if p.name not in told and p.kind not in fixed]
    return [_option(kind, p.name, p.annotation, p.default) for p in given]


def _attributes(kind: Type[Algorithm]) -> Iterator[List[Any]]:
    for base in reversed(kind.__mro__):
        if issubclass(base, Algorithm) and base is not Algorithm:
            for name, annotation in vars(base).get("__annotations__", {}).items():
                yield _option(kind, name, annotation, getattr(kind, name, inspect.Parameter.empty))


def _option(kind: Any, name: str, annotation: Any, default: Any) -> List[Any]:
    """Return an option's name, value type and default, and whether it is required."""
    required = default is inspect.Parameter.empty
    if not required and (found := _kind_of(default)):
        return [name, found, list(default) if isinstance(default, (list, tuple)) else default, False]
    hint = _hint(kind, name, annotation)
    if hint is None:
        raise TypeError(f"{kind.__name__}: cannot infer the type of {name}; add a type annotation or a default, as in {name}: int = 1")
    return [name, hint, None, required]


def _kind_of(value: Any) -> Optional[str]:
    if isinstance(value, (list, tuple)) and value:
        first = _KINDS.get(type(value[0]))
        return {"Integer": "Integers", "Number": "Numbers", "Text": "Words"}.get(first or "")
    return _KINDS.get(type(value))


def _hint(kind: Any, name: str, annotation: Any) -> Optional[str]:
    if isinstance(annotation, str):
        scope = vars(sys.modules[kind.__module__])
        try:
            annotation = eval(annotation, scope)        # what `from __future__ import annotations` has left as text
        except NameError:
            return None
    parts = [part for part in typing.get_args(annotation) if not issubclass(part, type(None))]
    if typing.get_origin(annotation) in (list, tuple):
        return {int: "Integers", float: "Numbers", str: "Words"}.get(parts[0]) if parts else None
    return _KINDS.get(parts[0] if len(parts) == 1 else annotation)
