"""Watches the variables in which user code could keep state between calls: attributes, class attributes and the globals that it names."""

from __future__ import annotations

from typing import Any, Callable, Collection, Dict, Iterator, List, NamedTuple, Optional, Set

from .object_state import Backup, fingerprint, has_generator, has_gradient, is_torch
from .user_code import References, is_user_class, list_methods

_MISSING = object()

# The largest backup of a variable that is known to change, and of any other, in bytes.
_CHANGING_BYTES = 1 << 29
_OTHER_BYTES = 1 << 20

# These run once per worker or dataset, so what they store is not training state.
_SETUP_METHODS = ("data", "labels", "groups", "sample_weights")


class Variable(NamedTuple):
    """An entry of a dict, or an attribute of a class. A change to a quiet one is common and gets no note."""

    holder: Any
    name: str
    is_quiet: bool = False

    def read(self) -> Any:
        """Return the value, or a placeholder if there is none."""
        return (self.holder if isinstance(self.holder, dict) else vars(self.holder)).get(self.name, _MISSING)

    def write(self, value: Any) -> None:
        """Set the variable to a result of `read`."""
        if value is self.read():
            return
        if isinstance(self.holder, dict) and value is _MISSING:
            del self.holder[self.name]
        elif isinstance(self.holder, dict):
            self.holder[self.name] = value
        elif value is _MISSING:
            delattr(self.holder, self.name)
        else:
            setattr(self.holder, self.name, value)


class VariableWatch:
    """The variables of a task, client or algorithm (`owner`) and of a module, by labels such as `Work.calls`. Either may be None."""

    def __init__(self, owner: Any, module: Any = None, carried: Collection[str] = ()) -> None:
        self.carried = carried
        """The names of the module's buffers that Starling sends and stores."""
        self.foreign_module: Any = None
        """A module that the owner may refer to, and that another watch covers."""
        self._owner = owner
        self._module = module
        self._references = References([owner, *(() if module is None else module.modules())], (*_SETUP_METHODS, "model", "__init__"))
        self._setup_names = _find_setup_names(type(owner))
        self._first = self.read()

    def read(self) -> Dict[str, int]:
        """Return the fingerprint of each variable."""
        excluded = self._find_excluded()
        return {label: fingerprint(variable.read(), excluded) for label, variable in self._list_variables().items()}

    def find_changes(self, before: Optional[Dict[str, int]] = None) -> List[str]:
        """Return the labels of the variables that differ from a result of `read`, or else from their first values."""
        earlier = self._first if before is None else before
        return [label for label, value in self.read().items() if value != earlier.get(label, 0)]

    def find_notable_changes(self) -> List[str]:
        """Return the changes since the start, without activations, the internals of library layers and what `data` has stored."""
        variables = self._list_variables()
        changed = {label: variables[label] for label in self.find_changes()}
        return [
            label for label, variable in changed.items()
            if not variable.is_quiet and variable.name not in self._setup_names and not _is_activation(variable.read())
        ]

    def read_setup_attributes(self) -> Dict[str, Any]:
        """Return the owner's attributes that its `data` may have stored."""
        return {name: value for name, value in vars(self._owner).items() if name in self._setup_names}

    def find_outside_parameters(self) -> List[str]:
        """Return the variables with parameters that get gradients, but do not belong to the module."""
        excluded = self._find_excluded()
        return [label for label, variable in self._list_variables().items() if has_gradient(variable.read(), excluded)]

    def is_random(self, label: str) -> bool:
        """Whether a variable holds a random number generator."""
        return has_generator(self._list_variables()[label].read(), self._find_excluded())

    def back_up(self, changing: Collection[str]) -> Optional[Callable[[], None]]:
        """Return a function that restores the current values, or None if one of the `changing` variables cannot be restored."""
        excluded = self._find_excluded()
        before = self.read()
        values = {label: variable.read() for label, variable in self._list_variables().items()}
        backups = {label: Backup(value, excluded, _CHANGING_BYTES if label in changing else _OTHER_BYTES) for label, value in values.items()}
        if not all(backups[label].is_complete for label in changing):
            return None

        def restore() -> None:
            variables = self._list_variables()
            for label in {*changing, *self.find_changes(before)} & set(variables):
                variables[label].write(values.get(label, _MISSING))
                if label in backups:
                    backups[label].restore()

        return restore

    def _find_excluded(self) -> Set[int]:
        excluded = {id(self._owner)}
        for module in self._module, self.foreign_module:
            if module is not None:
                excluded.update(map(id, [*module.modules(), *module.parameters()]))
        if self._module is not None:
            excluded.update(id(buffer) for name, buffer in self._module.named_buffers() if name in self.carried)
        return excluded

    def _list_variables(self) -> Dict[str, Variable]:
        variables = {}
        for (_, name), namespace in self._references.globals.items():
            variables[f"{namespace.get('__name__')}.{name}"] = Variable(namespace, name)
        for kind in self._references.classes:
            variables.update({f"{kind.__name__}.{name}": Variable(kind, name) for name in vars(kind) if not name.startswith("__")})
        attributes = getattr(self._owner, "__dict__", {})
        variables.update({f"{type(self._owner).__name__}.{name}": Variable(attributes, name) for name in attributes})
        if self._module is not None:
            for prefix, layer in self._module.named_modules(prefix="model"):
                variables.update({f"{prefix}.{variable.name}": variable for variable in self._list_layer_variables(layer)})
            for name in self.carried:
                variables.pop(f"model.{name}", None)
        return variables

    def _list_layer_variables(self, layer: Any) -> Iterator[Variable]:
        for name in vars(layer):
            if name not in ("training", "_parameters", "_buffers", "_modules", "_non_persistent_buffers_set") and "_hook" not in name:
                is_own = is_user_class(type(layer)) or name in self._references.assigned
                yield Variable(vars(layer), name, is_quiet=not is_own or name not in self._references.names)
        if isinstance(layer._buffers, dict):
            for name in sorted(layer._non_persistent_buffers_set):
                yield Variable(layer._buffers, name, is_quiet=name not in self._references.names)


def _is_activation(value: Any) -> bool:
    return is_torch(value, "Tensor") and value.grad_fn is not None


def _find_setup_names(kind: type) -> Set[str]:
    names: Set[str] = set()
    while True:
        found = References(method for name, method in list_methods(kind) if name in _SETUP_METHODS or name in names).names
        if found == names:
            return names
        names = found
