"""Hands announced samples to loader processes in small chunks, and returns them in order."""

from __future__ import annotations

import itertools
import math
from collections import Counter, deque
from typing import Any, Deque, List, Mapping, Optional, Sequence

from .._state.dataset_watch import DatasetWatch
from .loader_process import LoaderFailure, LoaderProcess
from .references import Reference
from .task_data import TaskData

# Each chunk has a fixed cost, but the announced batches must yield chunks for all loaders.
_CHUNK_SAMPLES = 8
_CHUNK_SAMPLES_OF_SINGLE_LOADER = 16

# What is read ahead takes at most about this much memory, but each loader gets two chunks.
_MAX_BYTES = 1 << 28
_MAX_CHUNKS = 64


class _Chunk:
    def __init__(self, number: int, samples: List[Reference]) -> None:
        self.number = number
        self.samples = deque(samples)
        self.values: Optional[Deque[Any]] = None
        self.is_withdrawn = False


class SampleQueue:
    """Starts `count` loaders. Its methods raise LoaderFailure if one of them has ended, or has not answered within `patience` seconds."""

    def __init__(self, data: TaskData, watches: Mapping[int, DatasetWatch], count: int, sample_bytes: int, patience: float) -> None:
        self._patience = patience
        preferred = _CHUNK_SAMPLES_OF_SINGLE_LOADER if count == 1 else _CHUNK_SAMPLES
        self._chunk_samples = max(1, min(preferred, _MAX_BYTES // (2 * count * sample_bytes)))
        self._max_chunks = max(2 * count, min(_MAX_CHUNKS, _MAX_BYTES // (self._chunk_samples * sample_bytes)))
        self._numbers = itertools.count(1)
        self._waiting: Deque[Reference] = deque()
        self._sent: Deque[_Chunk] = deque()
        self._announced: Counter[Reference] = Counter()
        self._loaders = [LoaderProcess(data, watches) for _ in range(count)]

    @property
    def is_empty(self) -> bool:
        """Whether every announced sample has been taken or dropped."""
        return not self._announced

    def add(self, samples: Sequence[Reference]) -> None:
        """Append samples."""
        self._waiting.extend(samples)
        self._announced.update(samples)
        self._send_chunks()

    def clear(self) -> None:
        """Drop all samples."""
        for chunk in self._sent:
            self._withdraw(chunk)
        self._sent.clear()
        self._waiting.clear()
        self._announced.clear()

    def take(self, sample: Reference) -> List[Any]:
        """Return a list with the sample's value, or an empty one if the caller must read it. The samples before it are dropped."""
        found: List[Any] = []
        is_reached = sample not in self._announced
        while not is_reached:
            chunk = self._sent[0]
            is_reached = chunk.samples[0] == sample
            if is_reached and chunk.values is None and not chunk.is_withdrawn:
                self._receive(chunk)
            found = self._pop_first(chunk)
        return found

    def close(self) -> None:
        """End the loaders."""
        for loader in self._loaders:
            loader.close()

    def _pop_first(self, chunk: _Chunk) -> List[Any]:
        sample = chunk.samples.popleft()
        self._announced[sample] -= 1
        if self._announced[sample] == 0:
            del self._announced[sample]
        if chunk.values is None:
            self._withdraw(chunk)
        if not chunk.samples:
            self._sent.popleft()
            self._send_chunks()
        return [] if chunk.values is None else [chunk.values.popleft()]

    def _receive(self, chunk: _Chunk) -> None:
        loader = self._get_loader(chunk)
        values = loader.receive(chunk.number, timeout=0)
        if values is None:
            self._take_over_chunks()
            values = loader.receive(chunk.number, self._patience)
        if values is None:
            raise LoaderFailure("a loader process is stuck")
        chunk.values = deque(values)

    # The loaders are behind. While the worker reads its share of the chunks that they have not begun, they regain their lead.
    def _take_over_chunks(self) -> None:
        begun = len(self._loaders)
        share = max(1, (len(self._sent) - begun) // (begun + 2))
        for chunk in itertools.islice(self._sent, begun, begun + share):
            self._withdraw(chunk)

    def _send_chunks(self) -> None:
        while self._waiting and len(self._sent) < self._max_chunks:
            chunks = math.ceil(len(self._waiting) / self._chunk_samples)
            samples = [self._waiting.popleft() for _ in range(len(self._waiting) // chunks)]
            chunk = _Chunk(next(self._numbers), samples)
            self._sent.append(chunk)
            chunk.is_withdrawn = not self._get_loader(chunk).try_request(chunk.number, samples)

    def _withdraw(self, chunk: _Chunk) -> None:
        chunk.is_withdrawn = True
        self._get_loader(chunk).withdraw(chunk.number)

    def _get_loader(self, chunk: _Chunk) -> LoaderProcess:
        return self._loaders[chunk.number % len(self._loaders)]
