"""The requests that a Python algorithm sends to the engine during a call: gradients of a built-in model, and compression."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Any, Iterator, List, Optional

from torch import Tensor

from .connection import Connection
from .worker import Worker

_MAX_RECORDED = 1 << 26     # numbers


class EngineRequests:
    """A request may change the engine's state, such as its error feedback, so a call that is repeated as a check gets recorded replies."""

    def __init__(self, connection: Connection, worker: Worker) -> None:
        self._connection = connection
        self._worker = worker
        self._recorded: Optional[List[Tensor]] = None
        self._replayed: Optional[Iterator[Tensor]] = None

    @contextmanager
    def recording(self) -> Iterator[None]:
        """Record the replies of the first call in this block, and replay them in later ones."""
        self._recorded = []
        try:
            yield
        finally:
            self._recorded = None
            self._replayed = None

    def end_call(self) -> None:
        """Mark the end of a call."""
        if self._recorded is not None:
            self._replayed = iter(self._recorded)

    def send(self, v: Tensor, request: List[Any]) -> Tensor:
        """Return the engine's reply about a vector, shape (d). Raises StopIteration if a repeated call finds no recorded reply."""
        if self._replayed is not None:
            return next(self._replayed).clone()
        self._worker.vector(0).copy_(v)
        self._connection.ask(*request)
        reply = self._worker.vector(1).clone()
        if self._recorded is not None and len(self._recorded) * len(reply) < _MAX_RECORDED:
            self._recorded.append(reply.clone())
        return reply
