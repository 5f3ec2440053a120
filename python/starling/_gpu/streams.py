"""The CUDA streams of a worker. The engine calls them lanes, and GpuQueue.cs decides which of them waits for which."""

from __future__ import annotations

import time
from collections import deque
from typing import Any

import torch

# The engine has new operations by then, which should not wait for a slow lane.
_PATIENCE_SECONDS = 100e-6


class Streams:
    """Lane 0 is the default stream, which is current between two queues of operations."""

    def __init__(self) -> None:
        self._cuda: Any = torch.cuda
        self._streams: dict[int, Any] = {0: self._cuda.default_stream()}
        self._signals: dict[int, deque[tuple[int, Any]]] = {}
        self._lane = 0

    def select(self, lane: int) -> None:
        """Launch the following kernels in a lane."""
        if lane != self._lane:
            self._cuda.set_stream(self._provide_stream(lane))
            self._lane = lane

    def wait_for(self, lane: int) -> None:
        """Make the current lane wait for everything that has been launched in another one."""
        self._streams[self._lane].wait_stream(self._provide_stream(lane))

    def synchronize(self) -> None:
        """Block until the current lane has finished."""
        self._streams[self._lane].synchronize()

    def signal(self, number: int) -> None:
        """Mark the end of what has been launched in the current lane."""
        self._signals.setdefault(self._lane, deque()).append((number, self._streams[self._lane].record_event()))

    def collect_signals(self) -> list[tuple[int, int]]:
        """Return the lanes and numbers of the signals that the GPU has reached. Wait briefly if there are none."""
        deadline = time.perf_counter() + _PATIENCE_SECONDS
        reached = []
        while True:
            for lane, signals in self._signals.items():
                while signals and signals[0][1].query():
                    reached.append((lane, signals.popleft()[0]))
            if reached or time.perf_counter() > deadline:
                return reached

    def _provide_stream(self, lane: int) -> Any:
        if lane not in self._streams:
            self._streams[lane] = self._cuda.Stream()
        return self._streams[lane]
