"""Bare PyTorch loops for LeNet-5 and ResNet-18, with which `starling doctor` compares Starling's speed on a GPU."""

from __future__ import annotations

import time
from typing import Any, Dict, List, NamedTuple, Tuple

import torch
from torch import Tensor, nn
from torch.nn import functional as F

from .._common.copying import upload
from . import gpu

# A device that needs longer than this for a step with two images would take minutes for the full measurement.
_SLOW_SECONDS = 0.05
# The samples that Starling evaluates at a time with ResNet-18.
_PIECE = 64


class Sizes(NamedTuple):
    """The work that is timed: training steps, and then samples in an evaluation."""

    batch_size: int
    steps: int
    samples: int


class _Block(nn.Module):
    def __init__(self, inputs: int, outputs: int) -> None:
        super().__init__()
        stride = outputs // inputs
        self.body = nn.Sequential(_convolve(inputs, outputs, 3, stride), nn.ReLU(), _convolve(outputs, outputs, 3, 1))
        self.shortcut = nn.Identity() if stride == 1 else _convolve(inputs, outputs, 1, stride)

    def forward(self, x: Tensor) -> Tensor:
        return F.relu(self.body(x) + self.shortcut(x))


def create_resnet18() -> nn.Module:
    """Return the architecture of the built-in `resnet18`, for colour images and ten classes."""
    widths = [64, 64, 64, 128, 128, 256, 256, 512, 512]
    blocks: List[nn.Module] = [_Block(inputs, outputs) for inputs, outputs in zip(widths, widths[1:])]
    return nn.Sequential(_convolve(3, 64, 3, 1), nn.ReLU(), *blocks, nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(512, 10))


def create_lenet5() -> nn.Module:
    """Return the architecture of the built-in `lenet5`, for colour images and ten classes."""
    return nn.Sequential(
        nn.Conv2d(3, 6, 5), nn.ReLU(), nn.MaxPool2d(2), nn.Conv2d(6, 16, 5), nn.ReLU(), nn.MaxPool2d(2), nn.Flatten(),
        nn.Linear(400, 120), nn.ReLU(), nn.Linear(120, 84), nn.ReLU(), nn.Linear(84, 10),
    )


def time_bare_loops(full: Sizes, reduced: Sizes) -> Dict[str, Any]:
    """Return each model's steps and evaluated samples per second, and whether the device is so slow that it got the reduced sizes."""
    torch.set_num_threads(1)
    resnet = create_resnet18().to(gpu.DEVICE)
    _time_steps(resnet, batch_size=2, steps=1)
    is_slow = _time_steps(resnet, batch_size=2, steps=2) > _SLOW_SECONDS
    sizes = reduced if is_slow else full
    return {"is_slow": is_slow, "lenet5": _measure_rates(create_lenet5().to(gpu.DEVICE), sizes), "resnet18": _measure_rates(resnet, sizes)}


def _measure_rates(model: nn.Module, sizes: Sizes) -> Tuple[float, float]:
    _time_steps(model, sizes.batch_size, steps=1 + sizes.steps // 32)
    step_seconds = _time_steps(model, sizes.batch_size, sizes.steps)
    _time_evaluation(model, min(sizes.samples, _PIECE))
    return 1 / step_seconds, 1 / _time_evaluation(model, sizes.samples)


def _time_steps(model: nn.Module, batch_size: int, steps: int) -> float:
    device = torch.device(gpu.DEVICE)
    images = torch.randn(batch_size, 3, 32, 32)
    labels = torch.arange(batch_size) % 10
    optimizer = torch.optim.SGD(model.train().parameters(), lr=0.001)
    start = time.perf_counter()
    for _ in range(steps):
        optimizer.zero_grad()
        loss = F.cross_entropy(model(upload(images, device)), upload(labels, device))
        torch.autograd.backward(loss)
        optimizer.step()
    # Reading a number waits for all kernels.
    loss.item()
    return (time.perf_counter() - start) / steps


def _time_evaluation(model: nn.Module, samples: int) -> float:
    pieces = torch.randn(samples, 3, 32, 32).chunk(max(1, samples // _PIECE))
    model.eval()
    start = time.perf_counter()
    with torch.no_grad():
        outputs = [model(upload(piece, torch.device(gpu.DEVICE))) for piece in pieces]
    torch.cat(outputs).cpu()
    return (time.perf_counter() - start) / samples


def _convolve(inputs: int, outputs: int, size: int, stride: int) -> nn.Module:
    return nn.Sequential(nn.Conv2d(inputs, outputs, size, stride, size // 2, bias=False), nn.BatchNorm2d(outputs))
