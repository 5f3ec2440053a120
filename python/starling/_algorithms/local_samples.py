"""Fetches the samples of a client's local steps from the engine in windows, so that memory does not grow with the number of steps."""

from __future__ import annotations

import itertools
import math
from typing import Iterator, List, Union

import torch

from .._model.network import Network
from .._task.task_network import TaskNetwork
from ..algorithm import Batch
from .engine_requests import EngineRequests

# Small batches are copied in groups of up to this many numbers, because a call of PyTorch takes as long as copying thousands of them.
_GROUP = 1 << 16
# A request fetches whole groups of up to this many numbers in total, and at least one.
_WINDOW = 1 << 20


class LocalSamples:
    """Consecutive batches with the given sizes, from the number `offset` on, which is negative for `f.data`. A task gets references."""

    def __init__(self, requests: EngineRequests, network: Union[Network, TaskNetwork], sizes: List[int], offset: int) -> None:
        self._offset = offset
        self._requests = requests
        self._network = network
        self._sizes = sizes
        self._starts = [0, *itertools.accumulate(sizes)]
        largest = math.prod(network.shape) * max(sizes)
        self._group_steps = max(1, _GROUP // largest)
        self._window_steps = self._group_steps * max(1, _WINDOW // (self._group_steps * largest))
        self._window = range(0)
        self._fetch_number = 0

    def copy_groups(self) -> Iterator[List[Batch]]:
        """Yield all batches in groups. They stay valid, and an algorithm may change them."""
        for first in range(0, len(self._sizes), self._group_steps):
            yield self._copy_steps(first, self._group_steps)

    def copy_batch(self, step: int) -> Batch:
        """Return the batch of a step, 0-based."""
        return self._copy_steps(step, 1)[0]

    def _copy_steps(self, first: int, count: int) -> List[Batch]:
        # Any other fetch overwrites the shared memory of the window.
        if first not in self._window or self._fetch_number != self._requests.fetches:
            self._fetch_window(first - first % self._window_steps)
        sizes = self._sizes[first:first + count]
        at = self._starts[first] - self._starts[self._window.start]
        rows = self._order[at:at + sum(sizes)]
        # Autograd keeps these parts apart, so that a step may change its own.
        inputs = self._inputs.index_select(0, rows).unsafe_split_with_sizes(sizes)
        labels = self._labels.index_select(0, rows).unsafe_split_with_sizes(sizes)
        return list(map(Batch, inputs, labels, itertools.count(self._offset + first)))

    def _fetch_window(self, first: int) -> None:
        self._window = range(first, min(first + self._window_steps, len(self._sizes)))
        rows = self._starts[self._window.stop] - self._starts[first]
        if self._offset < 0:
            cursor = self._requests.fetch_rows(self._starts[first], rows)
        else:
            cursor = self._requests.fetch_samples(range(self._offset + first, self._offset + self._window.stop))
        self._fetch_number = self._requests.fetches
        self._inputs, self._labels = self._network.batch(cursor.take([rows, *self._network.shape]), cursor.take([rows]))
        self._order = torch.arange(rows, device=self._inputs.device)
