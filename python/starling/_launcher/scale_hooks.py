"""Makes a trained module take raw features and return raw targets, by the statistics in its model file."""

from __future__ import annotations

from typing import Any, Callable, List, Mapping, Tuple

import torch
from torch import Tensor, nn


def install(module: nn.Module, statistics: Mapping[str, List[float]]) -> None:
    """Add hooks, which leave the module's class and state dict as they are."""
    # Older versions of PyTorch declare that hooks return nothing.
    hook: Callable[..., Any]
    if statistics.get("mean"):
        hook = _NormaliseInputs(statistics["mean"], statistics["deviation"])
        module.register_forward_pre_hook(hook)
    if "targets" in statistics:
        hook = _RestoreTargets(*statistics["targets"])
        module.register_forward_hook(hook)


class _NormaliseInputs:
    def __init__(self, mean: List[float], deviation: List[float]) -> None:
        self._mean = torch.tensor(mean, dtype=torch.float64)
        self._deviation = torch.tensor(deviation, dtype=torch.float64)

    def __call__(self, module: nn.Module, arguments: Tuple[Tensor, ...]) -> Tuple[Tensor, ...]:
        if not arguments:
            raise TypeError("the run has normalised its features, so pass them as the first argument, as in model(x)")
        x = arguments[0]
        # Inputs in float64 keep their digits until they are normalised.
        dtype = torch.float64 if x.dtype == torch.float64 else torch.float32
        shape = (-1, 1, 1) if x.dim() == 4 else (-1,)
        mean, deviation = (values.to(x.device, dtype).view(shape) for values in (self._mean, self._deviation))
        normalised = (x.to(dtype) - mean) / deviation
        return (normalised.to(next(module.parameters()).dtype), *arguments[1:])


class _RestoreTargets:
    def __init__(self, mean: float, deviation: float) -> None:
        self._mean = mean
        self._deviation = deviation

    def __call__(self, module: nn.Module, arguments: Any, output: Tensor) -> Tensor:
        return output * self._deviation + self._mean
