"""Runs a client's whole local training with the task's own `fit` or `optimizer`."""

from __future__ import annotations

import functools
from typing import Any, Dict, Optional, Sequence, Tuple

import torch
from torch import Tensor, nn

from .._common import seeds
from .._data.references import Reference
from .._protocol import notes
from .._reflection import options
from ..task import Step
from .task_loader import BatchSource, Loader, read_ahead_of
from .task_network import TaskNetwork


def train_client(network: TaskNetwork, samples: Sequence[Reference], source: BatchSource, call: Dict[str, Any]) -> Tuple[Tensor, int]:
    """
    Train from the network's parameters. `call` has one entry of `rates` for each local step.

    Returns the new parameters, shape (d), and the number of samples that `fit` has taken from its loader.
    """
    network.step = Step(call["round"], call["client"])
    network.begin(training=True)
    source = read_ahead_of(network, source, len(call["rates"]))
    loader = Loader(network, samples, call["batch_size"], len(call["rates"]), source)
    parameters = network.memory.named
    frozen = {name: parameters[name].requires_grad_(False).clone() for name in call["frozen"]}
    seeds.seed_all(call["seed"])
    if "fit" in network.methods:
        call_fit(network, loader, call["rates"][0])
        _check_passes(network, loader, call["needs_one_pass"])
    else:
        _minimise_loss(network, source, call["rates"], call["clip_norm"])
    network.constants.check()
    for name, values in frozen.items():
        if not torch.equal(parameters[name], values):
            raise ValueError(f"model.parts.frozen: {network.name} has changed {name}; leave it alone in training, or do not freeze it")
    result = network.memory.vector()
    if any(call["rates"]) and torch.equal(result, network.memory.flat.cpu()):
        notes.add(f"{network.name}: local training changed no parameter; train the module that you are given, and not a copy or a global one.")
    return result, loader.samples_taken


def call_fit(network: TaskNetwork, loader: Loader, rate: float) -> None:
    """Call the task's `fit`. Raises TypeError if it returns another module, whose training would be lost."""
    result = getattr(network.task, "fit")(network.module, loader, network.step._replace(rate=float(rate)))
    network.memory.restore_device()
    if isinstance(result, nn.Module) and not set(result.parameters()) & set(network.module.parameters()):
        raise TypeError(f"{network.name}.fit returned another module; train its argument, or end with model.load_state_dict(other.state_dict())")


def create_optimizer(network: TaskNetwork, rate: float) -> Any:
    """Call the task's `optimizer`. Raises TypeError if the result does not train the module."""
    optimizer = getattr(network.task, "optimizer")(network.module, float(rate))
    if not hasattr(optimizer, "param_groups"):
        raise TypeError(
            f"{network.name}.optimizer returned a {type(optimizer).__name__}; return one torch.optim.Optimizer. For several optimisers or a "
            "scheduler, define fit(self, model, loader, step)"
        )
    if not {p for group in optimizer.param_groups for p in group["params"]} <= set(network.module.parameters()):
        raise TypeError(f"{network.name}.optimizer has parameters that are not in its argument model, so they would not be aggregated")
    return optimizer


def _minimise_loss(network: TaskNetwork, source: BatchSource, rates: Sequence[float], clip_norm: Optional[float]) -> None:
    # The first rate of a warm-up may be 0, from which the groups' ratios could not be recovered.
    peak = max(rates)
    optimizer = create_optimizer(network, peak)
    scheduled = [(group, group["lr"]) for group in optimizer.param_groups] if min(rates) < peak else []
    closure = options.signature(optimizer.step).parameters.get("closure")
    for number, rate in enumerate(rates):
        network.step = network.step._replace(number=number)
        for group, group_peak in scheduled:
            group["lr"] = group_peak * rate / peak
        backward = functools.partial(_compute_gradients, network, source(number), clip_norm)
        if closure is not None and closure.default is options.EMPTY:
            optimizer.step(backward)
        else:
            backward()
            optimizer.step()


def _compute_gradients(network: TaskNetwork, samples: Sequence[Reference], clip_norm: Optional[float]) -> Tensor:
    network.buffers.train().zero_grad(set_to_none=True)
    pieces = [piece for piece in network.split(samples, network.traits.splits_batches) if piece.weight > 0]
    total = sum(piece.weight for piece in pieces)
    mean = torch.zeros((), device=network.device)
    for piece in pieces:
        loss = network.compute(piece)[0] * (piece.weight / total)
        if loss.requires_grad:
            loss.backward()  # type: ignore[no-untyped-call]
        mean = mean + loss.detach()
    if clip_norm is not None:
        torch.nn.utils.clip_grad.clip_grad_norm_(network.module.parameters(), clip_norm)
    return mean


def _check_passes(network: TaskNetwork, loader: Loader, needs_one_pass: bool) -> None:
    if loader.batches_taken == 0:
        notes.add(f"{network.name}.fit takes no batch from its loader, so gradient counts and simulated time assume one pass over it.")
    elif needs_one_pass and loader.batches_taken != len(loader):
        notes.reject_new(
            f"{network.name}.fit does not make exactly one pass over its loader, on which simulated time and fednova rely; remove the loop "
            "over epochs, and set local.epochs, which one pass already covers. To give clients unequal work, set local.partial_work."
        )
