"""Differentiates the loss in evaluation mode, for the metrics `gradient_norm` and `sharpness`."""

from __future__ import annotations

from contextlib import ExitStack, contextmanager
from typing import Iterator, List, Optional

import torch
from torch import Tensor

from .._data.references import references
from .._protocol import notes
from .._protocol.calls import engine_call
from .._task.task_network import TaskNetwork
from .model_calls import Worker


class DerivativeCalls:
    """Leaves the parameters, their `grad` and the engine's buffers unchanged."""

    def __init__(self, worker: Worker) -> None:
        self._worker = worker

    @engine_call
    def differentiate(self, rows: int, has_direction: bool) -> None:
        """Writes the gradient of the mean loss after the samples. If a direction is there, writes its product with the Hessian instead."""
        network = self._worker.own
        if network.ties.names:
            raise TypeError(f"{notes.list_names(network.ties.names)} share their memory; use one nn.Parameter in both layers")
        inputs, labels, end = self._worker.view_samples(rows)
        self._worker.load_shared_buffers()
        result = self._worker.view_memory(end, network.dim)
        direction = result.clone() if has_direction else None
        result.zero_()
        with torch.enable_grad(), _use_differentiable_kernels(network.module):
            if isinstance(network, TaskNetwork):
                for loss in _compute_task_losses(network, inputs):
                    result += _differentiate(loss, list(network.memory.named.values()), direction)
            else:
                result += _differentiate(network.compute_mean_loss(inputs, labels), list(network.module.parameters()), direction)
                network.memory.settle()


def _compute_task_losses(network: TaskNetwork, inputs: Tensor) -> Iterator[Tensor]:
    """Yield each micro-batch's term of the mean loss."""
    if "loss" in network.traits.evaluated:
        raise TypeError(f"train_loss comes from {network.name}.evaluate, which cannot be differentiated")
    network.begin(training=False)
    pieces = [piece for piece in network.split_evaluation(references(inputs)) if piece.weight > 0]
    total = sum(piece.weight for piece in pieces)
    buffers = network.buffers.read()
    for piece in pieces:
        yield network.compute(piece)[0] * (piece.weight / total)
        if network.traits.resets_module:
            network.module.eval()
            network.buffers.write(buffers)


def _differentiate(loss: Tensor, parameters: List[Tensor], direction: Optional[Tensor]) -> Tensor:
    gradient = _compute_gradient(loss, parameters, creates_graph=direction is not None)
    if direction is None:
        return gradient
    return _compute_gradient(gradient.dot(direction), parameters, creates_graph=False)


def _compute_gradient(value: Tensor, parameters: List[Tensor], creates_graph: bool) -> Tensor:
    if not value.requires_grad:
        return torch.zeros(sum(p.numel() for p in parameters))
    gradients = torch.autograd.grad(value, parameters, create_graph=creates_graph, allow_unused=True)
    parts = [torch.zeros_like(p) if gradient is None else gradient.to_dense() for p, gradient in zip(parameters, gradients)]
    return torch.cat([part.reshape(-1).float().cpu() for part in parts])


# Fused attention has no second derivative, and cuDNN's recurrent layers have no backward pass in evaluation mode.
@contextmanager
def _use_differentiable_kernels(module: torch.nn.Module) -> Iterator[None]:
    with ExitStack() as stack:
        # Convolutions are far slower without cuDNN. Its `flags()` fails if a plug-in has set `fp32_precision`.
        if any(_is_recurrent(layer) for layer in module.modules()):
            stack.callback(setattr, torch.backends.cudnn, "enabled", torch.backends.cudnn.enabled)
            torch.backends.cudnn.enabled = False
        if attention := getattr(torch.nn, "attention", None):
            stack.enter_context(attention.sdpa_kernel(attention.SDPBackend.MATH))
        yield


def _is_recurrent(layer: torch.nn.Module) -> bool:
    # A scripted layer keeps only the name of its class.
    return isinstance(layer, torch.nn.RNNBase) or getattr(layer, "original_name", None) in ("RNN", "LSTM", "GRU")
