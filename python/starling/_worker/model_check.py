"""Finds what training does to a module that Starling would lose: changes to frozen tensors, and to parameters outside the optimiser."""

from __future__ import annotations

import functools
from contextlib import contextmanager
from typing import Any, Callable, Dict, Iterator, List, Optional, Set, Union

import torch
from torch import Tensor

from .._model.network import Network
from .._model.placement import Constants
from .._protocol import notes
from .._state.tensor_watch import TensorWatch
from .._state.variable_watch import VariableWatch
from .._task.task_network import TaskNetwork


class ModelCheck:
    """Create it before a task's trial step, which may already change something."""

    def __init__(self, network: Union[Network, TaskNetwork]) -> None:
        task = network.task if isinstance(network, TaskNetwork) else None
        self._network = network
        self._name = type(network.module if task is None else task).__name__
        self._trained = {name: p for name, p in network.module.named_parameters() if p.requires_grad}
        self._tensors = TensorWatch(network.module)
        self._scratch: Set[str] = set()
        self._has_moved_buffers = False
        self._has_gradients = False
        self.has_algorithm = False
        self.has_trained_copy = False
        """Whether the algorithm's last client has trained a copy of the module."""
        self.variables = VariableWatch(task, network.module)
        self.set_by_data: List[str] = []
        """The attributes and constant tensors of the module that the task's `data` has set."""
        if isinstance(network, TaskNetwork):
            network.data.watch = functools.partial(self._watch_data, network)
        if complex_names := [name for name, p in self._trained.items() if p.is_complex()]:
            notes.reject(
                f"{self._name}: the parameter {complex_names[0]} is complex, but Starling trains real values and would drop its imaginary "
                "part; store it as nn.Parameter(torch.view_as_real(value)), and call torch.view_as_complex on it in forward."
            )

    @contextmanager
    def watching(self, call: str) -> Iterator[None]:
        """Watch the gradients that a training call computes, and the buffers that it leaves behind."""
        network = self._network
        setattr(network, "gradient", functools.partial(self._watch_gradient, network.gradient))
        try:
            yield
        finally:
            delattr(network, "gradient")
        # Only one of a node's two methods trains.
        if call in ("send", "mix"):
            return
        if call != "gradient":
            self._check_buffers_moved()
        elif outside := self.variables.find_outside_parameters():
            notes.reject_new(
                f"{notes.list_names(outside)}: these parameters get gradients, but are not part of the model, so they would not be trained; "
                "make them submodules of the model, or call requires_grad_(False) on them."
            )

    def check_tensors(self, repeat: Optional[Callable[[], Any]] = None) -> None:
        """Reject a change to a frozen parameter or a constant buffer. `repeat` runs an algorithm's client once more."""
        if self._has_gradients:
            self._check_thawed()
        changed = self._tensors.find_changes({*self._network.buffers.tensors, *self._scratch})
        if not changed:
            return
        # An algorithm may overwrite a frozen copy of the model at the start of each client.
        before = self._tensors.read()
        if repeat is None:
            is_scratch = self.has_algorithm
        else:
            is_scratch = repeat() is not None and not self._tensors.find_changes(self._network.buffers.tensors, before)
        if is_scratch:
            self._scratch.update(changed)
            notes.add(
                f"{self._name}: the algorithm overwrites {notes.list_names(changed)}, which Starling neither keeps per client nor saves; "
                "if a later round or the saved model needs the values, list them in the task's `state`."
            )
            return
        kind = "frozen parameter" if changed[0] in self._tensors.frozen else "buffer"
        layer = changed[0].partition(".")[0]
        is_whole_layer = layer != changed[0] and not any(name.startswith(f"{layer}.") for name in self._trained)
        pattern = f"{layer}.*" if is_whole_layer else changed[0]
        notes.reject(
            f"{self._name}: training changes the {kind} {notes.list_names(changed)}, which would pass from client to client and be missing "
            f'from the saved model; to average and save it, declare it in a starling.Task, as in state = ["{pattern}"].'
        )

    # Every worker calls `data`, so what that sets in the module, such as a fitted scaler, is no training state.
    @contextmanager
    def _watch_data(self, network: TaskNetwork) -> Iterator[None]:
        variables = self.variables.read()
        checksums = self._tensors.read()
        yield
        tensors = self._tensors.find_changes(network.traits.buffers, checksums)
        attributes = [label for label in self.variables.find_changes(variables) if label.startswith("model.")]
        self.set_by_data = list(dict.fromkeys([*self.set_by_data, *attributes, *(f"model.{name}" for name in tensors)]))
        if tensors:
            self._tensors.accept(tensors)
            network.constants = Constants(network.module, network.traits.buffers)

    # Only a call's first gradient is watched.
    def _watch_gradient(self, gradient: Callable[..., Tensor], *arguments: Any, **keywords: Any) -> Tensor:
        network = self._network
        setattr(network, "gradient", gradient)
        before = network.memory.flat.clone()
        used: Dict[str, Tensor] = {}

        # A plain module's parameters are put back in place before `gradient` returns.
        def keep_value(name: str, _: Tensor) -> None:
            used[name] = self._trained[name].data

        hooks = [getattr(p, "register_hook")(functools.partial(keep_value, name)) for name, p in self._trained.items() if p.requires_grad]
        try:
            loss = gradient(*arguments, **keywords)
        finally:
            for hook in hooks:
                hook.remove()
        self._check_parameters(before, used)
        if used and len(used) < len(self._trained):
            notes.report("unused", *(name for name in self._trained if name not in used))
        self._has_gradients = True
        return loss

    # The gradient of such a parameter is never cleared, so the check after the last round finds it too.
    def _check_thawed(self) -> None:
        if thawed := [name for name, p in self._network.module.named_parameters() if name in self._tensors.frozen and p.grad is not None]:
            notes.reject_new(
                f"{self._name}: {thawed[0]} was frozen when the model was created, so it would never be trained; create it unfrozen, and "
                "freeze it in the rounds that should leave it alone, as in layer.requires_grad_(step.round >= 3)."
            )

    def _check_parameters(self, before: Tensor, used: Dict[str, Tensor]) -> None:
        for (name, p), given in zip(self._trained.items(), before.split_with_sizes([p.numel() for p in self._trained.values()])):
            now = used.get(name, p.data).reshape(-1)
            given = given.to(now)
            if name in self._network.ties.names or now.equal(given) or torch.allclose(now, given, rtol=1e-5, atol=1e-8, equal_nan=True):
                continue
            # A pruning mask that is applied before every use gives the same outputs either way.
            if ((now == given) | ((now == 0) & (given != 0))).all() and (now < 0).any():
                continue
            notes.reject(
                f"{self._name}: the forward pass or the loss changes the trained parameter {name}, but Starling takes only the gradient "
                "and discards that change; train in a task's own `fit` or `optimizer`, or compute with a changed copy of the parameter. "
                "If it belongs to an EMA teacher, freeze it and list it in the task's `state`."
            )
            return

    def _check_buffers_moved(self) -> None:
        buffers = self._network.buffers
        if buffers.dim == 0 or buffers.are_frozen or self._has_moved_buffers:
            return
        self._has_moved_buffers = not buffers.read().equal(buffers.first)
        if not self._has_moved_buffers:
            report = notes.reject_new if self.has_trained_copy else notes.add
            report(
                f"{self._name}: a client's training has left the changing buffers untouched, such as {next(iter(buffers.tensors))}, so the "
                "model keeps their initial values; if you train a copy, load its state_dict() into the original afterwards, and if they "
                "should stay, set model.buffers: { kind: frozen }."
            )
