"""
Workers import a script again, without its arguments and its main block. This module checks that the values which the script's classes
read are the same there. Only checksums leave the script, in a temporary file, because the values may be secrets.
"""

from __future__ import annotations

import argparse
import ast
import builtins
import inspect
import json
import os
import sys
from contextlib import suppress
from pathlib import Path
from types import BuiltinMethodType, FunctionType, MethodType, ModuleType, SimpleNamespace
from typing import Any, Dict, Iterator, Mapping, NamedTuple, Optional, Tuple

from .._protocol import notes
from .._reflection.user_code import References, is_user_class
from .._state.object_state import fingerprint
from .._state.walker import SCALARS
from . import attribute_options, site_options

VARIABLE = "STARLING_SCRIPT_VALUES"

_CAUSE = "because workers import the file without its command-line arguments and its main block"
_RUN_REMEDY = (
    'declare an option, such as `rate: float = 0.1` in the class, and pass its value to starling.run, as in model={"kind": Work, "rate": args.rate}'
)
_JOIN_REMEDY = "set an environment variable such as SITE_DATA before starling.join, and read it from os.environ in the method"

# The order of a set differs between processes, a method may belong to a global generator, and the rest is compared by variable.
_OPAQUE = (set, frozenset, BuiltinMethodType, MethodType, type, ModuleType)


class _Value(NamedTuple):
    label: str
    value: Any
    namespace: Mapping[str, Any]
    variable: str


def describe(definitions: Mapping[str, Any], files: Optional[Mapping[str, Optional[str]]] = None) -> str:
    """In the script: return the content of the file that `VARIABLE` names. `files` says where the plug-in must get each definition."""
    checksums = {key: fingerprint(found.value, opaque=_OPAQUE) for key, found in _collect_values(definitions).items()}
    return json.dumps(dict(definitions=list(definitions), checksums=checksums, files=files or {}))


def compare(namespace: Mapping[str, Any]) -> None:
    """In a worker: raise ValueError if a setting differs from the script's. Other differences, such as a timestamp, get a note."""
    if VARIABLE not in os.environ:
        return
    script = json.loads(Path(os.environ[VARIABLE]).read_text(encoding="utf-8"))
    for name, file in script.get("files", {}).items():
        if not _is_defined_in(namespace.get(name), file):
            raise ValueError(f"the script passes {name} of {Path(file).name}, which the plug-in lacks; import it there, or remove plug_in")
    values = _collect_values({name: namespace.get(name) for name in script["definitions"]})
    different = [found for key, found in values.items() if script["checksums"].get(key) not in (None, fingerprint(found.value, opaque=_OPAQUE))]
    remedy = f"{_CAUSE}; {_JOIN_REMEDY if site_options.VARIABLE in os.environ else _RUN_REMEDY}"
    if settings := [found.label for found in different if _is_setting(found)]:
        raise ValueError(f"{notes.list_names(settings)}: the run would not use the script's value, {remedy}")
    if different:
        print(f"note: {notes.list_names([found.label for found in different])}: the run does not use the script's value, {remedy}.", file=sys.stderr)


def _is_defined_in(definition: Any, file: str) -> bool:
    with suppress(OSError, TypeError):
        return os.path.samefile(inspect.getfile(inspect.unwrap(definition)), file)
    return False


def _collect_values(definitions: Mapping[str, Any]) -> Dict[str, _Value]:
    references = References(definitions.values())
    values = {}
    for variable in _list_variables(references):
        if variable.variable in references.assigned and variable.label != variable.variable:
            continue
        for label, value in _select_read_parts(variable.label, variable.value, references, depth=4):
            values[f"{Path(variable.namespace.get('__file__') or '').name}:{label}"] = variable._replace(label=label, value=value)
    return values


def _list_variables(references: References) -> Iterator[_Value]:
    for (_, name), namespace in references.globals.items():
        if name in namespace and name not in references.assigned_globals and not isinstance(namespace[name], FunctionType):
            yield _Value(name, namespace[name], namespace, name)
    for kind in references.classes:
        # starling.run sends the current values of options. For starling.join, site_options checks them.
        sent = attribute_options.list_names(kind)
        for name, value in vars(kind).items():
            if name in references.names and name not in sent and not name.startswith("__") and not isinstance(value, FunctionType):
                yield _Value(f"{kind.__name__}.{name}", value, getattr(sys.modules.get(kind.__module__), "__dict__", {}), name)
    for function in references.functions:
        yield _Value(f"a default argument of {function.__qualname__}", function.__defaults__, function.__globals__, "")


# Of a configuration object, only the entries that the code names matter. If it names none, it uses the object as a whole.
def _select_read_parts(label: str, value: Any, references: References, depth: int) -> Iterator[Tuple[str, Any]]:
    entries = {}
    if isinstance(value, dict):
        entries = value
    elif isinstance(value, (argparse.Namespace, SimpleNamespace)) or is_user_class(type(value)):
        entries = getattr(value, "__dict__", {})
    named = [name for name in entries if isinstance(name, str) and name in references.names]
    if not named or depth == 0:
        yield label, value
        return
    for name in named:
        yield from _select_read_parts(f"{label}.{name}", entries[name], references, depth - 1)


def _is_setting(found: _Value) -> bool:
    if isinstance(found.namespace.get(found.variable), argparse.Namespace):
        return found.label != found.variable
    # An empty container may be a cache or a log that the script has filled.
    items = found.value if isinstance(found.value, (list, tuple)) else [found.value]
    if not found.variable or not items or not all(isinstance(item, SCALARS) for item in items):
        return False
    try:
        tree = ast.parse(Path(found.namespace["__file__"]).read_bytes())
    except (KeyError, OSError, SyntaxError):
        return False
    return _is_repeatable(found.variable, tree, found.namespace)


# Whether every import computes the same value for a variable. A call of a function such as time.time may not.
def _is_repeatable(variable: str, tree: ast.Module, namespace: Mapping[str, Any]) -> bool:
    bodies = [tree.body, *(node.body for node in tree.body if isinstance(node, ast.ClassDef))]
    assignments = [list(ast.walk(node)) for body in bodies for node in body if isinstance(node, (ast.Assign, ast.AnnAssign))]
    names = [variable]
    for name in names:
        if isinstance(namespace.get(name), argparse.Namespace):
            continue
        own = [node for nodes in assignments if any(_assigns(node, name) for node in nodes) for node in nodes]
        if not own and name == variable:
            return False
        for node in own:
            if isinstance(node, ast.Call) and not _is_constructor(getattr(node.func, "id", ""), namespace):
                return False
            if isinstance(node, ast.Name) and node.id not in names:
                names.append(node.id)
    return not any(name.startswith("__") for name in names)


def _assigns(node: ast.AST, name: str) -> bool:
    return isinstance(node, ast.Name) and node.id == name and isinstance(node.ctx, ast.Store)


def _is_constructor(name: str, namespace: Mapping[str, Any]) -> bool:
    target = namespace.get(name)
    return hasattr(builtins, name) or target is SimpleNamespace or (isinstance(target, type) and is_user_class(target))
