"""
The host's time for a ResNet-18 step on a GPU, over that of a plain PyTorch loop. It needs no GPU.

Usage: python bench/gpu_host.py ./starling [OTHER_COMMAND ...]

The module has ResNet-18's layers with two channels, so almost all of its time is the host's. The workers run their code for a GPU, with
the CPU in its place. Everything runs on one core, so that wall time is the CPU time of the engine and the worker together.
The fastest round of each program counts.
"""

import csv
import json
import os
import shlex
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import List

import torch
from torch import Tensor, nn
from torch.nn import functional as F

CLIENTS = 2
STEPS = 16
BATCH = 2
ROUNDS = 15
REPEATS = 3
EXPERIMENT = {
    "rounds": ROUNDS, "device": "cuda", "data": {"source": "digits", "clients": CLIENTS, "train_samples": 40},
    "model": {"kind": "Thin"}, "participation": {"kind": "full"}, "local": {"steps": STEPS, "batch_size": BATCH, "learning_rate": 0.001},
    "algorithm": {"name": "fedavg"}, "evaluation": {"every": 0}, "output": {"checkpoint_seconds": 3600},
}


class _Block(nn.Module):
    def __init__(self, has_shortcut: bool) -> None:
        super().__init__()
        self.body = nn.Sequential(_convolve(2, 3), nn.ReLU(), _convolve(2, 3))
        self.shortcut = _convolve(2, 1) if has_shortcut else nn.Identity()

    def forward(self, x: Tensor) -> Tensor:
        return F.relu(self.body(x) + self.shortcut(x))


class Thin(nn.Sequential):
    """For the images of `digits`, which it pools to 2 x 2 pixels."""

    def __init__(self) -> None:
        blocks = [_Block(has_shortcut=i in (2, 4, 6)) for i in range(8)]
        super().__init__(nn.AvgPool2d(4), _convolve(1, 3), nn.ReLU(), *blocks, nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(2, 10))


def _convolve(inputs: int, size: int) -> nn.Module:
    return nn.Sequential(nn.Conv2d(inputs, 2, size, padding=size // 2, bias=False), nn.BatchNorm2d(2))


def _use_cpu_as_gpu() -> None:
    from starling._gpu import gpu

    open_gpu = gpu.Gpu.open_gpu

    # Elsewhere, PyTorch would take the word of is_available and initialise CUDA.
    def open_cpu(worker: gpu.Gpu) -> object:
        from unittest.mock import patch

        with patch("torch.cuda.is_available"), patch("torch.cuda.get_device_name", return_value="CPU"):
            return open_gpu(worker)

    gpu.DEVICE = "cpu"
    setattr(gpu.Gpu, "open_gpu", open_cpu)


def _time_loop() -> float:
    model = Thin()
    # On a GPU, PyTorch takes `foreach` by default.
    optimizer = torch.optim.SGD(model.parameters(), lr=0.001, foreach=True)
    images = torch.randn(BATCH, 1, 8, 8)
    labels = torch.arange(BATCH)
    rounds = []
    for _ in range(ROUNDS):
        start = time.perf_counter()
        for _ in range(CLIENTS * STEPS):
            optimizer.zero_grad()
            torch.autograd.backward(F.cross_entropy(model(images), labels))
            optimizer.step()
        rounds.append(time.perf_counter() - start)
    return min(rounds) / (CLIENTS * STEPS)


def _time_starling(command: str) -> float:
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "thin.yaml")
        file.write_text(json.dumps(EXPERIMENT))
        line = [*shlex.split(command), "run", __file__, str(file), "--out", folder, "--quiet"]
        subprocess.run(line, env={**os.environ, "STARLING_PYTHON": sys.executable}, stdout=subprocess.DEVNULL, check=True)
        with open(next(Path(folder).glob("thin/*/metrics.csv"))) as metrics:
            return min(float(row["wall_seconds"]) for row in csv.DictReader(metrics)) / (CLIENTS * STEPS)


def _main(commands: List[str]) -> None:
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    torch.set_num_threads(1)
    trials = [[_time_loop(), *map(_time_starling, commands)] for _ in range(REPEATS)]
    loop, *fastest = map(min, zip(*trials))
    print(f"plain loop: {1000 * loop:.1f} ms per step")
    for command, seconds in zip(commands, fastest):
        print(f"{command}: {1000 * seconds:.1f} ms, {seconds / loop:.2f} times the loop")


# oneDNN's set-up of a convolution would take longer than everything that is measured here.
setattr(torch.backends.mkldnn, "enabled", False)
if __name__ == "__main__":
    _main(sys.argv[1:])
elif "CUDA_VISIBLE_DEVICES" in os.environ:
    _use_cpu_as_gpu()
