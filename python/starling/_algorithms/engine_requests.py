"""The requests that a Python algorithm sends to the engine during a call: samples, gradients, losses, local training and compression."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Any, Iterator, List, Optional, Tuple

import torch
from torch import Tensor

from .._protocol.areas import Areas, Cursor
from .._protocol.connection import Connection
from .._worker.model_calls import Worker

_MAX_RECORDED = 1 << 26     # numbers


class EngineRequests:
    """A request may change the engine's state, such as its error feedback, so a call that is repeated as a check gets recorded replies."""

    def __init__(self, connection: Connection, worker: Worker, areas: Areas) -> None:
        self._connection = connection
        self._worker = worker
        self._areas = areas
        self._recorded: Optional[List[Tensor]] = None
        self._replayed: Optional[Iterator[Tensor]] = None
        # Replies, each with the buffers after it.
        self._answered: Optional[List[Tuple[Tensor, Tensor]]] = None
        self._rewound: List[Tuple[Tensor, Tensor]] = []
        self.fetches = 0
        """The number of requests for sizes or samples so far."""

    @contextmanager
    def recording(self) -> Iterator[None]:
        """Record the replies of the first call in this block, and replay them in later ones."""
        self._recorded = []
        try:
            yield
        finally:
            self._recorded = None
            self._replayed = None

    @contextmanager
    def rewindable(self) -> Iterator[None]:
        """Keep the replies to the requests that change the engine's state, for a call that may have to start again."""
        self._answered = []
        try:
            yield
        finally:
            self._answered = None
            self._rewound = []

    def rewind(self) -> None:
        """Answer the next such requests with the kept replies, and send only those that follow."""
        self._rewound = self._answered or []
        self._answered = None

    def begin_call(self, argument: Tensor, reply: Tensor, buffers: Tensor, are_frozen: bool) -> None:
        """Set the tensors that the requests of a call use."""
        self._argument = argument
        self._reply = reply
        self._buffers = buffers
        self._has_buffers = buffers.numel() > 0
        self._are_frozen = are_frozen

    def end_call(self) -> None:
        """Mark the end of a call."""
        if self._recorded is not None:
            self._replayed = iter(self._recorded)

    def fetch_sizes(self, count: int) -> List[int]:
        """Return the sizes of the first batches of this call. A repeated call gets the same batches without a recording."""
        return self._fetch_integers("sizes", count)[:count].tolist()

    def fetch_crc(self) -> int:
        """Return the CRC-32 of the module's parameters, which the engine computes faster than zlib does."""
        self._connection.ask("crc")
        return int(self._reply.numpy().view("uint32")[0])

    def fetch_label_counts(self) -> Tensor:
        """Return the client's number of samples in each class as float32, or an empty tensor if they are not known."""
        return self._fetch_integers("label_counts").float()

    def fetch_samples(self, steps: range) -> Cursor:
        """Return the samples of some steps, as LocalSamples.cs writes them. They are valid until the next fetch."""
        return self._fetch("samples", steps.start, len(steps))

    def fetch_rows(self, first: int, count: int) -> Cursor:
        """Like `fetch_samples`, for consecutive samples in stored order."""
        return self._fetch("rows", first, count)

    def _fetch_integers(self, *request: Any) -> Tensor:
        cursor = self._fetch(*request)
        return cursor.take([int(cursor.take([1], is_integer=True))], is_integer=True)

    def _fetch(self, *request: Any) -> Cursor:
        self.fetches += 1
        self._connection.ask(*request)
        return Cursor(self._areas.by_purpose["samples"])

    def train(self, y: Tensor, first_batch: int, mu: float, drift: Optional[Tensor]) -> Tensor:
        """Return the parameters after the local steps of the engine's solver."""
        if drift is not None:
            self._reply.copy_(drift.detach())
        return self.compute(y, ["train", first_batch, mu, drift is not None])

    def compute(self, y: Tensor, request: List[Any]) -> Tensor:
        """Like `send`, for a request that uses the model. The engine may call this worker's module, and change its buffers."""
        # For a small model, the steps below are a noticeable part of each request.
        if not self._has_buffers and torch.is_grad_enabled():
            return self.send(y, request)
        self._worker.store_buffers(self._buffers)
        with torch.set_grad_enabled(True):
            reply = self.send(y, request)
        self._worker.load_buffers(self._are_frozen, self._buffers)
        return reply

    def send(self, v: Tensor, request: List[Any]) -> Tensor:
        """Return the engine's reply about a vector, shape (d). Raises StopIteration if a repeated call finds no recorded reply."""
        if self._replayed is not None:
            return next(self._replayed).clone()
        changes_state = request[0] != "loss"
        if changes_state and self._rewound:
            reply, buffers = self._rewound.pop(0)
            self._buffers.copy_(buffers)
            return reply
        self._argument.copy_(v.detach() if v.requires_grad else v)
        with self._worker.strict_mode.paused():
            self._connection.ask(*request)
        reply = self._reply.clone()
        if changes_state and self._answered is not None:
            self._answered.append((reply.clone(), self._buffers.clone()))
        if self._recorded is not None and len(self._recorded) * len(reply) < _MAX_RECORDED:
            self._recorded.append(reply.clone())
        return reply
