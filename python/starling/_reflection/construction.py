"""Creates a task, client or algorithm so that its `__init__` sees the experiment's options."""

from __future__ import annotations

from typing import Any, Collection, Dict, List, Tuple

from .user_code import list_methods, list_uses_of_self

BEFORE_INIT = "__before_init__"
"""The engine adds this key to the options if `__init__` needs them."""


def create_with_options(kind: Any, values: Dict[str, Any]) -> Any:
    """Create an object, with an attribute for each value that is not None."""
    given = {name: value for name, value in values.items() if value is not None and name != BEFORE_INIT}
    converted = []
    if BEFORE_INIT in values:
        made = kind.__new__(kind)
        for name, value in given.items():
            setattr(made, name, value)
        made.__init__(**{name: value for name, value in given.items() if name in _list_arguments(kind)})
        # `self.root = Path(self.root)` converts an option, whereas `self.rate = 0.1` only gives it a default.
        first_uses = {name: use for use, name in reversed(_list_uses(kind))}
        converted = [name for name in given if first_uses.get(name) == "read"]
    else:
        made = kind()
    for name, value in given.items():
        if name not in converted:
            setattr(made, name, value)
    return made


def list_options_of_init(kind: type, names: Collection[str]) -> List[str]:
    """Return the options that `__init__` may read. It may read all of them if it calls a method or passes `self` on."""
    uses = _list_uses(kind)
    read = [name for use, name in uses if use == "read"]
    if ("pass", "") in uses or any(hasattr(getattr(kind, name, None), "__get__") or name == "__dict__" for name in read):
        return list(names)
    return [name for name in names if name in read or name in _list_arguments(kind)]


def converts_options(kind: type, names: Collection[str]) -> bool:
    """Return whether `__init__` reads one of these options and then replaces it, which also matters at the default value."""
    uses = _list_uses(kind)
    first_uses = {name: use for use, name in reversed(uses)}
    return any(first_uses.get(name) == "read" and ("write", name) in uses for name in names)


def _list_uses(kind: type) -> List[Tuple[str, str]]:
    return [use for name, method in list_methods(kind) if name == "__init__" for use in list_uses_of_self(method)]


def _list_arguments(kind: Any) -> Tuple[str, ...]:
    code = getattr(kind.__init__, "__code__", None)
    return () if code is None else tuple(code.co_varnames[1:code.co_argcount + code.co_kwonlyargcount])
