"""Finds a `fit` that trains a copy of its module, and loses all or part of the result."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Iterator, List, Set

from torch import nn
from torch.nn.modules.batchnorm import _NormBase

from .task_hooks import record_called_layers
from .task_network import TaskNetwork


@contextmanager
def check_copies(network: TaskNetwork, faults: List[str]) -> Iterator[None]:
    """Watch a trial call of `fit`, and add to `faults` what its training would lose."""
    layers = dict(network.module.named_modules())
    norms = {name: layer for name, layer in layers.items() if isinstance(layer, _NormBase) and layer.track_running_stats}
    before = {name: {key: value.clone() for key, value in layer.state_dict().items()} for name, layer in norms.items()}
    with record_called_layers() as called:
        yield
    calls_only_others = bool(called) and called.isdisjoint(map(id, layers.values()))
    if calls_only_others and network.memory.vector().equal(network.start):
        faults.append(
            f"{network.name}.fit neither calls nor changes its argument model; train that module, or end with "
            "model.load_state_dict(other.state_dict())."
        )
    for name, layer in norms.items():
        changed = {key for key, value in layer.state_dict().items() if not value.equal(before[name][key].to(value.device))}
        if _has_lost_statistics(layer, changed, called) and network.updates_buffers:
            faults.append(
                f"{network.name}.fit sets the parameters of the layer {name}, but not its running statistics; if you train a copy, end "
                "with model.load_state_dict(other.state_dict()). To keep the statistics, set model.buffers: { kind: frozen }."
            )
            return


def _has_lost_statistics(layer: nn.Module, changed: Set[str], called: Set[int]) -> bool:
    return id(layer) not in called and "weight" in changed and "running_mean" not in changed
