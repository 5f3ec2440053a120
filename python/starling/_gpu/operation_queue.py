"""Executes the operations that GpuQueue.cs sends, on the engine's vectors and layer graphs."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import torch
from torch import Tensor

from . import vector_operations
from .graph_lane import GraphLane
from .streams import Streams


class OperationQueue:
    """An operation is a list of its name and its arguments. A vector is named by [id, offset, length]."""

    transfer: Tensor
    """The shared memory through which long vectors are uploaded and downloaded."""

    def __init__(self, device: torch.device) -> None:
        self.streams = Streams()
        self.graphs: dict[int, GraphLane] = {}
        self.owner = 0
        """Stands for the experiment whose operation was launched last."""
        self._device = device
        self._vectors: dict[int, Tensor] = {}
        self._mailboxes: dict[int, dict[torch.dtype, Tensor]] = {}
        self._commands: dict[str, Callable[..., object]] = {
            "lane": self._select,
            "wait": self.streams.wait_for,
            "signal": self.streams.signal,
            "allocate": self._allocate,
            "free": self._vectors.pop,
            "upload": lambda name: self.view(name).copy_(self.transfer[:name[2]]),
            "download": lambda name: self.transfer[:name[2]].copy_(self.view(name)),
            "fetch": self._fetch,
            "lane_gradient": self._compute_gradient,
            "lane_descend": self._descend,
            "lane_scores": lambda number, x, *others: self.graphs[number].compute_scores(self.view(x), *others),
            "lane_report": lambda number, place: self.graphs[number].write_report(place),
            "drop_lane": lambda number: self.graphs.pop(number).memory.release(),
        }

    def add_mailbox(self, number: int, memory: Tensor) -> None:
        """Register pinned memory to which `fetch` may copy a small result."""
        self._mailboxes[number] = {dtype: memory.view(dtype) for dtype in (torch.float32, torch.float64, torch.int64)}

    def launch(self, operations: list[list[Any]]) -> None:
        """Launch operations in order, without waiting for them."""
        for name, *arguments in operations:
            command = self._commands.get(name)
            if command is None:
                getattr(vector_operations, name)(*self._decode(arguments))
            else:
                command(*arguments)

    def view(self, name: list[int]) -> Tensor:
        """Return a vector."""
        number, offset, length = name
        vector = self._vectors[number]
        return vector if length == vector.numel() else vector.narrow(0, offset, length)

    def _select(self, lane: int, owner: int) -> None:
        self.owner = owner
        self.streams.select(lane)

    def _allocate(self, number: int, length: int) -> None:
        self._vectors[number] = torch.empty(length, dtype=torch.float32, device=self._device)

    def _fetch(self, mailbox: int, name: str, *arguments: Any) -> None:
        result = getattr(vector_operations, name)(*self._decode(arguments)).view(-1)
        self._mailboxes[mailbox][result.dtype].narrow(0, 0, len(result)).copy_(result, non_blocking=True)

    def _compute_gradient(self, number: int, batch: list[int], x: list[int], into: list[int]) -> None:
        self.view(into).copy_(self.graphs[number].compute_gradient(self.view(x), *batch))

    def _descend(self, number: int, batch: list[int], *arguments: Any) -> None:
        y, rate, *terms = self._decode(arguments)
        vector_operations.step(y, rate, self.graphs[number].compute_gradient(y, *batch), *terms)

    # Real numbers are strings, because JSON has neither infinity nor −0.
    def _decode(self, arguments: Any) -> list[Any]:
        return [self.view(value) if type(value) is list else float(value) if type(value) is str else value for value in arguments]
