"""Records how a task's own code calls its module."""

from __future__ import annotations

import itertools
from contextlib import ExitStack, contextmanager
from typing import Any, Iterable, Iterator, List, NamedTuple, Set

import torch
from torch import Tensor, nn

_MOST_CALLS = 64


class LayerCall(NamedTuple):
    """A call of a layer: a copy of its first argument, the number of its positional arguments, and its mode."""

    layer: nn.Module
    input: Tensor
    arguments: int
    is_training: bool


@contextmanager
def record_results(module: nn.Module) -> Iterator[List[Any]]:
    """Collect what the module returns."""
    results: List[Any] = []
    with module.register_forward_hook(lambda layer, arguments, result: results.append(result)):
        yield results


@contextmanager
def record_devices(module: nn.Module) -> Iterator[List[torch.device]]:
    """Collect the device on which the module is first called. The list stays empty for a TorchScript module."""
    devices: List[torch.device] = []

    def record(layer: nn.Module, arguments: Any) -> None:
        if not devices:
            devices.extend(p.device for p in itertools.islice(layer.parameters(), 1))

    with ExitStack() as hooks:
        if not isinstance(module, torch.jit.ScriptModule):
            hooks.enter_context(module.register_forward_pre_hook(record))
        yield devices


@contextmanager
def record_called_layers() -> Iterator[Set[int]]:
    """Collect the IDs of all modules that are called and have trainable parameters. Those within a TorchScript module are not seen."""
    called: Set[int] = set()

    def record(layer: nn.Module, arguments: Any) -> None:
        if any(parameter.requires_grad for parameter in layer.parameters()):
            called.add(id(layer))

    with nn.modules.module.register_module_forward_pre_hook(record):
        yield called


@contextmanager
def record_calls(layers: Iterable[nn.Module], limit: int = _MOST_CALLS) -> Iterator[List[LayerCall]]:
    """Collect the first calls of the layers that have a dense tensor as their first argument. TorchScript layers cannot be observed."""
    calls: List[LayerCall] = []

    def record(layer: nn.Module, arguments: Any) -> None:
        if len(calls) < limit and arguments and isinstance(arguments[0], Tensor) and arguments[0].layout == torch.strided:
            calls.append(LayerCall(layer, arguments[0].detach().clone(), len(arguments), layer.training))

    with ExitStack() as hooks:
        for layer in layers:
            if not isinstance(layer, torch.jit.ScriptModule):
                hooks.enter_context(layer.register_forward_pre_hook(record))
        yield calls
