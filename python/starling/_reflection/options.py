"""Turns the arguments of a constructor or function, and the attributes of an algorithm or task, into options of the experiment file."""

from __future__ import annotations

import collections.abc
import importlib
import inspect
import json
import math
import os
import re
import sys
import types
import typing
from contextlib import suppress
from pathlib import Path, PurePath
from typing import Any, Dict, Iterable, List, NamedTuple, Optional

import numpy as np

from .construction import BEFORE_INIT, create_with_options

EMPTY = inspect.Parameter.empty

FLAGS = ("device_tensors", "feeds_error_back")
"""Attributes of the base classes whose names an algorithm may give to its own options."""

# The engine's names for the types of options.
_KINDS: Dict[Any, str] = {bool: "Boolean", int: "Integer", float: "Number", str: "Text"}
_LISTS = {"Integer": "Integers", "Number": "Numbers", "Text": "Words"}
_WIDER = {"Integer": "Number", "Integers": "Numbers"}

# From Python 3.14 on, annotations are evaluated when they are read, and may name what exists only for a type checker.
_LAZY: Any = importlib.import_module("annotationlib") if sys.hexversion >= 0x030E0000 else None


class Option(NamedTuple):
    """An option as the engine receives it. A default of None stands for the default in the user's code."""

    name: str
    kind: str
    default: Any
    required: bool


def signature(target: Any) -> inspect.Signature:
    """Return the signature of a class or function, also if its annotations name types that are not defined."""
    keywords: Dict[str, Any] = {"annotation_format": _LAZY.Format.FORWARDREF} if _LAZY else {}
    return inspect.signature(target, **keywords)


def of_callable(name: str, target: Any, filled: Iterable[str]) -> List[Option]:
    """Return the options of a class or function, without the arguments in `filled`. Raises TypeError if one could never be given."""
    named = [p for p in signature(target).parameters.values() if p.kind not in (p.VAR_POSITIONAL, p.VAR_KEYWORD)]
    found = (_option(name, p.name, resolve(target, p.annotation), p.default) for p in named if p.name not in filled)
    return [option for option in found if option]


def of_attributes(name: str, kind: type) -> List[Option]:
    """Return the annotated class attributes of an algorithm or task as options. Raises TypeError if one could never be given."""
    found = (_option(name, key, hint, _find_default(kind, key)) for key, hint in _hints(kind).items())
    return [option for option in found if option]


def with_attributes(kind: Any, values: Dict[str, Any]) -> Any:
    """Create an object of a class, and set the options that are given, converted to the declared types."""
    hints = _hints(kind)
    given = {name: _declared(value, hints[name], _find_default(kind, name)) for name, value in values.items() if name != BEFORE_INIT}
    return create_with_options(kind, {**values, **given})


def as_declared(target: Any, values: Dict[str, Any]) -> Dict[str, Any]:
    """Convert option values to the types that a class or function declares. JSON has no tuples or paths, and writes 1.0 as 1."""
    parameters = signature(target).parameters
    return {name: _declared(value, resolve(target, parameters[name].annotation), parameters[name].default) for name, value in values.items()}


def resolve(owner: Any, hint: Any) -> Any:
    """Return the type that an annotation stands for, without Optional. Returns EMPTY if there is none, and `object` if it is unknown."""
    hint = getattr(hint, "__forward_arg__", hint)
    # With `from __future__ import annotations`, a quoted annotation is a string inside a string.
    for _ in range(2):
        if not isinstance(hint, str):
            break
        scope = {**vars(typing), **getattr(sys.modules.get(getattr(owner, "__module__", "")), "__dict__", {})}
        try:
            hint = eval(re.sub(r"\|\s*None\s*$|^\s*None\s*\|", "", hint).strip(), scope)       # Python 3.9 cannot evaluate `int | None`
        except Exception:
            return object
    origin, parts = typing.get_origin(hint), [part for part in typing.get_args(hint) if part is not type(None)]  # noqa: E721
    is_union = origin is typing.Union or origin is getattr(types, "UnionType", typing.Union)
    if origin in (typing.Annotated, typing.ClassVar, typing.Final) or (is_union and len(parts) == 1):
        return resolve(owner, parts[0])
    if is_union:
        kinds = {_kind_of_type(part) for part in parts}
        return float if kinds == {"Integer", "Number"} else str if kinds == {"Text"} else object
    return EMPTY if hint is Any else hint


def is_annotated(kind: type, name: str) -> bool:
    """Return whether a class or one of its bases annotates an attribute."""
    return any(name in _annotations(base) for base in kind.__mro__)


def _find_default(kind: type, name: str) -> Any:
    if name not in FLAGS:
        return getattr(kind, name, EMPTY)
    owners = (base for base in kind.__mro__ if name in vars(base) and not base.__module__.startswith("starling."))
    return getattr(next(owners, None), name, EMPTY)


def _hints(kind: type) -> Dict[str, Any]:
    return {key: resolve(base, hint) for base in reversed(kind.__mro__) for key, hint in _annotations(base).items()}


def _annotations(kind: type) -> Dict[str, Any]:
    return dict(_LAZY.get_annotations(kind, format=_LAZY.Format.FORWARDREF) if _LAZY else vars(kind).get("__annotations__", {}))


def _option(owner: str, name: str, hint: Any, default: Any) -> Optional[Option]:
    declared = _kind_of_type(hint)
    if default is EMPTY:
        if declared is None and hint is not EMPTY:
            raise TypeError(
                f"{owner} requires {name}, but an experiment file can only give a bool, int, float, str or list; give it a default, "
                f"or name a function that creates {owner} with this argument"
            )
        return Option(name, declared or "Text", None, True)
    value = _plain(default)
    if found := _kind_of_value(value):
        # `dropout=0` and `alpha=1` are real numbers more often than not.
        is_real = declared == _WIDER.get(found) or (hint is EMPTY and value in (0, 1))
        return Option(name, _WIDER.get(found, found) if is_real else found, value, False)
    declared = declared or ("Number" if isinstance(value, float) else "Text" if isinstance(value, PurePath) else None)
    return Option(name, declared, None, False) if declared else None


def _plain(value: Any) -> Any:
    if isinstance(value, (list, tuple)):
        return [_plain(item) for item in value]
    return value.item() if isinstance(value, np.generic) else value


def _kind_of_value(value: Any) -> Optional[str]:
    if isinstance(value, list):
        kinds = {_kind_of_value(item) for item in value}
        return "Numbers" if kinds == {"Integer", "Number"} else _LISTS.get(kinds.pop() or "") if len(kinds) == 1 else None
    if type(value) is int and abs(value) >= 2 ** 31:
        return "Number" if abs(value) < 10 ** 15 else None
    return None if isinstance(value, float) and not math.isfinite(value) else _KINDS.get(type(value))


def _kind_of_type(hint: Any) -> Optional[str]:
    origin, parts = typing.get_origin(hint), typing.get_args(hint)
    if origin is typing.Literal:
        return _kind_of_value(parts[0])
    if origin in (list, tuple, collections.abc.Sequence, collections.abc.Iterable):
        return _LISTS.get(_kind_of_type(parts[0]) or "") if parts else None
    return "Text" if _is_path(hint) else _KINDS.get(hint) if isinstance(hint, type) else None


def _is_path(hint: Any) -> bool:
    return any(hint is path for path in (Path, PurePath, os.PathLike))


def _declared(value: Any, hint: Any, default: Any) -> Any:
    if isinstance(value, list):
        is_tuple = isinstance(default, tuple) or (typing.get_origin(hint) is tuple and not isinstance(default, list))
        has_items = isinstance(default, (list, tuple)) and len(default) > 0
        is_real = all(isinstance(item, float) for item in default) if has_items else _kind_of_type(hint) == "Numbers"
        items = [float(item) for item in value] if is_real else value
        return tuple(items) if is_tuple else items
    if isinstance(value, str) and hint is EMPTY and default is EMPTY:
        return _literal(value)
    if isinstance(value, str) and (isinstance(default, PurePath) or (_is_path(hint) and not isinstance(default, str))):
        return Path(value)
    is_real = isinstance(default, float) or (hint is float and not isinstance(default, int))
    return float(value) if type(value) is int and is_real else value


# The value of a required argument without a type.
def _literal(text: str) -> Any:
    with suppress(ValueError):
        return json.loads(text.lower() if text.lower() in ("true", "false") else text)
    return text
