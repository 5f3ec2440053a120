"""Divides a client's samples into the batches of `f.data`."""

from __future__ import annotations

import numbers
from typing import Any, Dict, Iterable, List, Tuple

from .._worker.model_calls import Worker
from ..algorithm import Batch
from .engine_requests import EngineRequests
from .local_samples import LocalSamples


class DataBatches:
    """The batches of one call. Their numbers are negative, which tells them from local steps, and unique over all batch sizes."""

    def __init__(self, worker: Worker, requests: EngineRequests, call: Dict[str, Any]) -> None:
        self._worker = worker
        self._requests = requests
        self._call = call
        self._sources: Dict[int, Tuple[LocalSamples, int]] = {}
        self.rows: Dict[int, range] = {}
        """The samples of each batch, by its number."""

    def fetch_groups(self, batch_size: Any) -> Iterable[List[Batch]]:
        """Return one pass over the samples. Raises ValueError unless the size is None or a positive integer."""
        parts = self._divide_rows(batch_size)
        wanted = range(-len(self.rows) - len(parts), -len(self.rows))
        self.rows.update(zip(wanted, parts))
        if not self._call["has_module"] or not parts:
            return [[Batch(None, None, number) for number in wanted]]
        samples = LocalSamples(self._requests, self._worker.own, [len(part) for part in parts], wanted.start)
        self._sources.update({number: (samples, index) for index, number in enumerate(wanted)})
        return samples.copy_groups()

    def copy_batch(self, number: int) -> Batch:
        """Return a batch again, as the engine has sent it."""
        samples, index = self._sources[number]
        return samples.copy_batch(index)

    def _divide_rows(self, batch_size: Any) -> List[range]:
        samples = self._call["samples"]
        if batch_size is None:
            batch_size = self._call["batch_size"] or max(samples, 1)
        if not isinstance(batch_size, numbers.Integral) or int(batch_size) < 1:
            raise ValueError(f"batch_size is {batch_size!r}, but must be an integer >= 1, or None for local.batch_size")
        size = int(batch_size)
        starts = list(range(0, samples, size))
        # BatchNorm has no statistics for one sample.
        if self._call["has_batch_norm"] and samples > size and samples % size == 1:
            starts.pop()
        return [range(start, end) for start, end in zip(starts, [*starts[1:], samples])]
