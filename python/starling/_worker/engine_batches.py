"""Asks the engine for the batches of a task's own training. FitBatches.cs answers."""

from __future__ import annotations

from typing import Dict, Sequence

import torch

from .._data.references import FIELDS, Reference, references
from .._protocol.connection import Connection
from .model_calls import Worker


class EngineBatches:
    """The batches of one client's round. The engine writes its answers to shared memory at `place`."""

    def __init__(self, connection: Connection, worker: Worker, place: int) -> None:
        self._connection = connection
        self._worker = worker
        self._place = place
        self._received: Dict[int, Sequence[Reference]] = {}

    def fetch(self, number: int) -> Sequence[Reference]:
        """Return the samples of a batch, given its number from 0."""
        if number not in self._received:
            self._received = self._request(number)
        return self._received[number]

    def _request(self, first: int) -> Dict[int, Sequence[Reference]]:
        self._connection.ask("batch", first)
        view = self._worker.view_memory
        count = int(view(self._place, 1, torch.int32))
        sizes = view(self._place + 1, count, torch.int32).tolist()
        samples = references(view(self._place + 1 + count, sum(sizes) * FIELDS).view(-1, FIELDS))
        batches: Dict[int, Sequence[Reference]] = {}
        start = 0
        for number, size in enumerate(sizes, first):
            batches[number] = samples[start:start + size]
            start += size
        return batches
