"""
Measures what the host needs for each local step with lanes, and whether the lanes overlap. It needs PyTorch 2.10 or later, but no GPU.

The worker's GPU is the CPU with a tiny model. A replay takes no time of the host, and only occupies its lane for a given time.
"""

from __future__ import annotations

import csv
import json
import os
import runpy
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any

CLIENTS = 16
STEPS = 50
ROUNDS = 9
# The algorithm, and the milliseconds of a replay.
CASES = [("fedavg", 0.0), ("fedspeed", 2.5)]


class Stream:
    """Knows only when its work will be done."""

    current: Stream

    def __init__(self) -> None:
        self.busy_until = 0.0

    def wait_stream(self, other: Stream) -> None:
        self.busy_until = max(self.busy_until, other.busy_until)

    def record_event(self) -> SimpleNamespace:
        end = self.busy_until
        return SimpleNamespace(query=lambda: time.perf_counter() >= end)


class Generator:
    """The model draws nothing, so each method may do nothing."""

    def __getattr__(self, name: str) -> Any:
        return lambda *_: None


def replace_gpu(replay_seconds: float) -> None:
    """Give the worker a GPU that only takes time. Every gradient is the same, so that replays pass Starling's checks."""
    import torch
    from starling._gpu import gpu, graph_lane, graph_passes

    def replay() -> None:
        Stream.current.busy_until = max(Stream.current.busy_until, time.perf_counter()) + replay_seconds

    def capture(lane: Any, replays: Any, shape: Any, seed: int) -> None:
        replays.graphs[shape] = SimpleNamespace(replay=replay)

    def open_gpu(worker: Any) -> Any:
        cuda.is_available = lambda: True
        return open_cuda(worker)

    cuda: Any = torch.cuda
    Stream.current = default = Stream()
    vars(cuda).update(
        Stream=Stream,
        default_stream=lambda: default,
        set_stream=lambda stream: setattr(Stream, "current", stream),
        synchronize=lambda: None,
        graph_pool_handle=object,
        cudart=lambda: SimpleNamespace(cudaHostRegister=lambda *_: 0, cudaHostUnregister=lambda _: 0),
        default_generators=[Generator()],
        get_device_name=lambda index: "Timed lanes",
        get_device_properties=lambda index: SimpleNamespace(total_memory=1 << 40),
    )
    open_cuda = gpu.Gpu.open_gpu
    gpu.DEVICE = "cpu"
    setattr(gpu.Gpu, "open_gpu", open_gpu)
    setattr(graph_lane.GraphLane, "_capture", capture)
    setattr(graph_passes.GraphPasses, "compute_gradient", lambda *arguments: arguments[-1].fill_(1e-4).sum())


def run_worker() -> None:
    """Run the engine's script, as its Python would."""
    sys.argv = sys.argv[1:]
    if os.environ.get("CUDA_VISIBLE_DEVICES") == "0":
        sys.path.insert(0, str(Path(sys.argv[0]).parents[1]))
        replace_gpu(float(os.environ["REPLAY_MILLISECONDS"]) / 1000)
    runpy.run_path(sys.argv[0], run_name="__main__")


def measure(algorithm: str, replay_milliseconds: float, lanes: int) -> float:
    """Return the median milliseconds per local step, over the rounds after the first."""
    experiment = {
        "device": "cuda", "parallelism": lanes, "rounds": ROUNDS, "data": {"source": "digits", "clients": CLIENTS},
        "model": {"kind": "linear"}, "participation": {"kind": "full"}, "algorithm": {"name": algorithm}, "evaluation": {"every": 0},
        "local": {"steps": STEPS, "batch_size": 16, "learning_rate": 0.01},
    }
    with tempfile.TemporaryDirectory() as folder:
        python = Path(folder, "python")
        python.write_text(f'#!/bin/sh\nexec {shlex.join([sys.executable, os.path.abspath(__file__)])} "$@"\n')
        python.chmod(0o755)
        Path(folder, "timed.yaml").write_text(json.dumps(experiment))
        starling = shlex.split(os.environ.get("STARLING", shlex.quote(str(Path(__file__).resolve().parents[2] / "starling"))))
        variables = {**os.environ, "STARLING_PYTHON": str(python), "REPLAY_MILLISECONDS": str(replay_milliseconds)}
        subprocess.run([*starling, "run", "timed.yaml", "--quiet"], cwd=folder, env=variables, check=True, stdout=subprocess.DEVNULL)
        with next(Path(folder).glob("runs/**/metrics.csv")).open() as file:
            seconds = [float(row["wall_seconds"]) for row in csv.DictReader(file)]
    return 1000 * statistics.median(seconds[1:]) / (CLIENTS * STEPS)


def main() -> None:
    print("| Milliseconds per step | One lane | Eight lanes |\n|---|---|---|")
    for algorithm, replay_milliseconds in CASES:
        one, eight = (measure(algorithm, replay_milliseconds, lanes) for lanes in (1, 8))
        print(f"| {algorithm}, with replays of {replay_milliseconds} ms | {one:.3f} | {eight:.3f} |", flush=True)


if __name__ == "__main__":
    run_worker() if len(sys.argv) > 1 else main()
