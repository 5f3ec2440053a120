"""Recognises a model that returns probabilities where Starling expects logits."""

from __future__ import annotations

from typing import Any, Optional

import torch
from torch import Tensor

from .losses import Loss

# These operations, named as in the autograd graph, turn probabilities into probabilities.
_TRANSPARENT = {"Alias", "Clamp", "Clone", "ReshapeAlias", "Select", "Slice", "Squeeze", "ToCopy", "UnsafeView", "Unsqueeze", "View"}
# The logit of the smallest positive float32 is about -103.3.
_MAX_LOGIT = 104


def find_final_activation(outputs: Tensor) -> Optional[str]:
    """Return `sigmoid` or `softmax` if that operation produced the outputs, which must have been computed with gradients."""
    node: Any = outputs.grad_fn
    while _name_operation(node) in _TRANSPARENT:
        node = node.next_functions[0][0]
    return {"Sigmoid": "sigmoid", "Softmax": "softmax"}.get(_name_operation(node))


def is_binary_cross_entropy(loss: Loss, shape: torch.Size, labels: Tensor) -> bool:
    """
    Return whether a loss is the binary cross-entropy of probabilities, for outputs of that shape and at least two labels of each class.

    It compares gradients up to a factor per class, so the reduction, class weights and a penalty on the parameters do not matter.
    """
    p = torch.linspace(0.1, 0.8, labels.numel()).requires_grad_()
    with torch.enable_grad():
        [slopes] = torch.autograd.grad(loss(p.view(shape).clone(), labels), p)
    y = labels.flatten()
    factors = (slopes * p * (1 - p) / (p - y)).detach()
    by_class = [factors[y == label] for label in (0, 1)]
    return all(0 < values.max() < 1.02 * values.min() for values in by_class)


def convert_to_logits(probabilities: Tensor) -> Tensor:
    """Return finite logits of the same shape, which are positive where the probability exceeds 0.5."""
    return torch.logit(probabilities.double().clamp(0, 1)).clamp(-_MAX_LOGIT, _MAX_LOGIT).float()


def describe_final_activation(name: str, activation: str) -> str:
    """Return the error for a model whose loss applies its final activation a second time."""
    return f"{name} ends in a {activation}, but its loss expects logits, so it would hardly train; remove that layer."


def _name_operation(node: Any) -> str:
    return type(node).__name__.partition("Backward")[0]
