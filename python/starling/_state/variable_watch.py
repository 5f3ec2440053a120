"""Watches the variables in which user code could keep state between calls: attributes, class attributes and the globals that it names."""

from __future__ import annotations

from typing import Any, Callable, Collection, Dict, Iterator, List, Optional, Set

from .._reflection.user_code import References, is_user_class, list_methods
from .object_state import back_up, fingerprint, has_generator, has_gradient
from .walker import MISSING, Variable, is_torch, list_global_generators, list_slots

# The largest backup of a variable that is known to change, and of any other, in bytes.
_CHANGING_BYTES = 1 << 29
_OTHER_BYTES = 1 << 20

# These run once per worker or dataset, so what they store is not training state.
_SETUP_METHODS = ("data", "labels", "groups", "sample_weights")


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
        variable = self._list_variables().get(label)
        return variable is not None and has_generator(variable.read(), self._find_excluded())

    def back_up(self, changing: Collection[str]) -> Optional[Callable[[], None]]:
        """Return a function that restores the current values, or None if one of the `changing` variables cannot be restored."""
        excluded = self._find_excluded()
        before = self.read()
        values = {label: variable.read() for label, variable in self._list_variables().items()}
        backups = {label: back_up(value, excluded, _CHANGING_BYTES if label in changing else _OTHER_BYTES) for label, value in values.items()}
        if any(backups[label] is None for label in changing):
            return None

        def restore() -> None:
            variables = self._list_variables()
            for label in {*changing, *self.find_changes(before)} & set(variables):
                variables[label].write(values.get(label, MISSING))
                for undo in backups.get(label) or []:
                    undo()

        return restore

    def _find_excluded(self) -> Set[int]:
        # The attributes of these classes are variables of their own.
        excluded = set(map(id, [self._owner, *self._references.classes, *list_global_generators()])) - {id(None)}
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
        variables.update({f"{type(self._owner).__name__}.{name}": Variable(self._owner, name) for name in list_slots(self._owner)})
        if self._module is not None:
            for prefix, layer in self._module.named_modules(prefix="model"):
                variables.update({f"{prefix}.{variable.name}": variable for variable in self._list_layer_variables(layer)})
            for name in self.carried:
                variables.pop(f"model.{name}", None)
        return variables

    def _list_layer_variables(self, layer: Any) -> Iterator[Variable]:
        yield from (Variable(layer, name) for name in list_slots(layer))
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
