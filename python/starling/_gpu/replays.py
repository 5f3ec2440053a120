"""Captures the steps of a lane as CUDA graphs. A replay launches the kernels of a step at once, so it has the same bits."""

from __future__ import annotations

import gc
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any, NamedTuple

import torch

# A capture takes as long as a few steps, and the last batch of a client may have a size that never returns.
_STEPS_BEFORE_CAPTURE = 4
_MOST_CAPTURES = 8


class StepShape(NamedTuple):
    """Steps of one shape launch the same kernels."""

    rows: int
    are_frozen: bool


def find_obstacle() -> str | None:
    """Return why this build of PyTorch cannot replay graphs in several streams at once, or None."""
    if getattr(torch.version, "hip") is not None:
        return "they are not safe with ROCm"
    # These versions free the cuBLAS workspace of a stream together with any of its graphs.
    if (2, 12) <= read_version() < (2, 15):
        return "they have not been tested with PyTorch 2.12 to 2.14"
    return None


def read_version() -> tuple[int, ...]:
    """Return PyTorch's major and minor version."""
    return tuple(int(part) for part in torch.__version__.split(".")[:2])


class Replays:
    """The CUDA graphs of one lane. They share a memory pool, because they never run at the same time."""

    def __init__(self) -> None:
        self._cuda: Any = torch.cuda
        self._pool = self._cuda.graph_pool_handle()
        self._uses: Counter[StepShape] = Counter()
        self._most_rows = 0
        self.graphs: dict[StepShape, Any] = {}

    def is_worth_capturing(self, shape: StepShape) -> bool:
        """Count an eager step, and return whether steps of its shape should be replayed from now on."""
        self._uses[shape] += 1
        is_frequent = shape.rows >= self._most_rows or self._uses[shape] >= _STEPS_BEFORE_CAPTURE
        return is_frequent and len(self.graphs) < _MOST_CAPTURES

    # torch.cuda.graph would wait for every lane, collect garbage and empty the allocator's cache for each graph.
    def capture(self, shape: StepShape, run_step: Callable[[], None]) -> Any:
        """Return the graph of a step that has just run eagerly, which has created the handles and plans of cuBLAS and cuDNN."""
        graph = self._cuda.CUDAGraph()
        with _own_workspace(), _without_collection():
            # A capture cannot reclaim cached memory, such as the pools of earlier runs.
            if shape.rows > self._most_rows:
                self._cuda.empty_cache()
                self._most_rows = shape.rows
            graph.capture_begin(self._pool, capture_error_mode="thread_local")
            try:
                run_step()
            finally:
                self._end_capture(graph)
        return graph

    def _end_capture(self, graph: Any) -> None:
        try:
            graph.capture_end()
        except RuntimeError:
            # After an invalid capture, the allocator would keep using the pool for this stream.
            with suppress(RuntimeError):
                getattr(torch._C, "_cuda_endAllocateToPool")(0, self._pool)
            raise


# The workspace of cuBLAS must come from the graph's own pool, because PyTorch may free that of the stream.
@contextmanager
def _own_workspace() -> Iterator[None]:
    clear_workspaces = getattr(torch._C, "_cuda_clearCublasWorkspaces")
    clear_workspaces()
    try:
        yield
    finally:
        clear_workspaces()


# A collection could destroy a plug-in's CUDA graph or pinned tensor, which would invalidate the capture.
@contextmanager
def _without_collection() -> Iterator[None]:
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()
