"""Wraps the user's module so that its parameters form one flat vector."""

from __future__ import annotations

import zlib
from typing import Any, Callable, Dict, List, Optional, Sequence, Tuple

import torch
from torch import Tensor, nn
from torch.nn import functional as F

Loss = Callable[[Tensor, Tensor], Tensor]

# Summed over samples, by the names of `model.loss`; a window of text has the mean over its places.
LOSSES: Dict[str, Loss] = {
    "cross_entropy": lambda z, y: F.cross_entropy(z, y.long(), reduction="sum"),
    "logistic": lambda z, y: F.binary_cross_entropy_with_logits(z.view(-1), y, reduction="sum"),
    "half_squared_error": lambda z, y: (z.view(-1) - y).square().sum() / 2,
    "next_token": lambda z, y: F.cross_entropy(z.flatten(0, 1), y.flatten(), reduction="sum") / y.shape[1],
}


class Network:
    """A module whose parameters and gradients are views into two flat vectors."""

    def __init__(self, module: nn.Module, loss: str, shape: Sequence[int], outputs: int) -> None:
        self.module, self._parameters = module, list(module.parameters())
        self.shape, self._is_text = list(shape), loss == "next_token"
        self.has_own_loss = callable(getattr(module, "loss", None))
        self.loss: Loss = getattr(module, "loss") if self.has_own_loss else LOSSES[loss]
        self.dim = sum(p.numel() for p in self._parameters)
        self._is_random = any("dropout" in type(part).__name__.lower() for part in module.modules())
        self._parts: List[Tensor] = []
        self.width = 0      # of the representation, where the module returns one beside its outputs
        before = torch.get_rng_state()
        self._check(outputs)
        self._is_random |= not torch.equal(before, torch.get_rng_state())       # F.dropout, attention, noise
        self.start = torch.cat([p.detach().reshape(-1) for p in self._parameters])

    @property
    def layout(self) -> List[Tuple[str, List[int]]]:
        """The names and shapes of the parameters."""
        return [(name, list(p.shape)) for name, p in self.module.named_parameters()]

    def place(self, flat: Tensor, gradient: Tensor) -> None:
        """Make the parameters views into `flat` and their gradients views into `gradient`, so that neither needs to be copied."""
        self.flat, self.grad, self._parts, at = flat, gradient, [], 0
        for p in self._parameters:
            p.data = flat[at:at + p.numel()].view(p.shape)
            self._parts.append(gradient[at:at + p.numel()].view(p.shape))
            at += p.numel()

    def batch(self, inputs: Tensor, labels: Tensor) -> Tuple[Tensor, Tensor]:
        """Convert samples for the module and the loss. Text becomes input and next-token tensors, both integers of shape (rows, context)."""
        return (inputs.long(), torch.cat([inputs[:, 1:], labels[:, None]], 1).long()) if self._is_text else (inputs, labels)

    def gradient(self, inputs: Tensor, labels: Tensor, scale: float, term: Optional[Loss] = None) -> float:
        """Return the scaled sum of losses and store its gradient in `grad`, adding that of the scaled `term(outputs, representation)` if given."""
        self.module.train()
        self._seed(inputs)
        for p, part in zip(self._parameters, self._parts):
            p.grad = part
        self.grad.zero_()
        z, representation = self._forward(inputs)
        loss = self.loss(z, labels) * scale
        (loss + term(z, representation) * scale if term else loss).backward()  # type: ignore[no-untyped-call]
        return float(loss.item())

    def by_inputs(self, inputs: Tensor, labels: Tensor, into: Tensor) -> float:
        """Return the sum of losses in evaluation mode, and store its flattened gradient with respect to the inputs in `into`."""
        self.module.eval()
        self._seed(inputs)
        loss = self.loss(self._forward(inputs.requires_grad_().clone())[0], labels)
        slopes = torch.autograd.grad(loss, inputs, allow_unused=True)[0]
        if slopes is None:
            raise TypeError("adversarial: the model is not differentiable with respect to its inputs; remove this section, or use another model")
        into.copy_(slopes.reshape(-1))
        return float(loss.item())

    def layers(self, inputs: Tensor) -> Tuple[Tensor, Tensor]:
        """Return the outputs, of shape (rows, outputs), and the representation, of shape (rows, width), in evaluation mode."""
        self.module.eval()
        self._seed(inputs)
        with torch.no_grad():
            return self._forward(inputs)

    def evaluate(self, inputs: Tensor, labels: Tensor) -> Tuple[Tensor, Tensor]:
        """Return the flattened outputs and the per-sample losses. The losses are empty unless the module defines its own `loss`."""
        z, _ = self.layers(inputs)
        with torch.no_grad():
            own = [self.loss(z[i:i + 1], labels[i:i + 1]) for i in range(len(z))] if self.has_own_loss else []
        return z.reshape(-1), torch.stack(own).reshape(-1) if own else torch.empty(0)

    def _forward(self, inputs: Tensor) -> Tuple[Tensor, Tensor]:
        z = self.module(inputs)
        return (z[0], z[1]) if self.width else (z, z)

    # What a module draws is a pure function of parameters and samples, too.
    def _seed(self, inputs: Tensor) -> None:
        if self._is_random:
            torch.manual_seed(zlib.crc32(self.flat.numpy().tobytes() + inputs.numpy().tobytes()))

    # Aggregation sees the trained parameters alone, so that whatever else a step changed would be wrong at once.
    def _check(self, outputs: int) -> None:
        name = type(self.module).__name__
        if not self._parameters:
            raise TypeError(f"{name} has no parameters to train")
        for key, p in self.module.named_parameters():
            if not p.requires_grad or p.dtype != torch.float32:
                raise TypeError(f"{name}: parameter {key} must be float32 and require a gradient; register frozen tensors as buffers")
        before: Dict[str, Any] = {key: buffer.clone() for key, buffer in self.module.named_buffers()}
        # Zeros and ones are numbers of words, too.
        inputs = (torch.arange(2 * _product(self.shape)) * 7919 % 10007 % 2).float().view(2, *self.shape)
        self.module.train()
        with torch.no_grad():
            z = self.module(inputs.long() if self._is_text else inputs)
        changed = [key for key, buffer in self.module.named_buffers() if not torch.equal(buffer, before[key])]
        if changed:
            raise TypeError(f"{name}: training changes the buffer {changed[0]}, but buffers are not aggregated; replace BatchNorm with GroupNorm")
        wanted = (2, *self.shape, outputs) if self._is_text else (2, outputs)
        if isinstance(z, tuple) and len(z) == 2 and isinstance(z[1], Tensor) and z[1].shape[:-1] == (2,):
            z, self.width = z[0], z[1].shape[1]
        if not isinstance(z, Tensor):
            raise TypeError(f"{name}: forward returned a {type(z).__name__} for a batch of two samples; expected one tensor of shape {wanted}")
        if z.numel() != _product(wanted) or (self._is_text and tuple(z.shape) != wanted):
            raise TypeError(f"{name}: forward returned shape {tuple(z.shape)} for a batch of two samples; expected {wanted}")


def _product(sizes: Sequence[int]) -> int:
    product = 1
    for size in sizes:
        product *= size
    return product
