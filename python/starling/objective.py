"""The argument `f` that a worker passes to the `client` method of a Python algorithm."""

from __future__ import annotations

import sys
from typing import Any, Callable, Dict, Iterator, List, Tuple

from torch import Tensor, nn

from . import notes, seeds
from .algorithm import Batch, Local
from .gradient_count import GradientCount
from .task import Step
from .task_data import references
from .task_network import TaskNetwork, targets_of
from .worker import Worker

GATHERED = 1 << 16      # numbers


class Objective(Local):
    """The client's objective f. It is computed by the user's module in this process, or by a built-in model in the engine."""

    def __init__(self, worker: Worker, request: Callable[[Tensor, List[Any]], Tensor], call: Dict[str, Any]) -> None:
        self._request = request
        self.count = GradientCount()
        self.round, self.client, self.clients, self.rate = call["round"], call["client"], call["clients"], call["rate"]
        self.steps, self._sizes, self._rows, self._worker = 0, call["sizes"], call["rows"], worker
        # Only the first gradient of the call and of each step moves the buffers.
        self._moves_buffers = True
        # For a task, each step's batch as the engine has sent it.
        self._references: Dict[int, Tuple[Tensor, Tensor]] = {}
        # The argument and the result of the last call of `pack`.
        self._packed: List[Tensor] = []
        self._model_calls = 0

    def batches(self) -> Iterator[Batch]:
        for batches in self._gathered() if self._rows else [[Batch(None, None, number) for number in range(len(self._sizes))]]:
            self._announce(batches)
            for batch in batches:
                self.steps += 1
                self.count.add_step(self._sizes[batch.number])
                self._moves_buffers = True
                yield self._with_samples(batch)

    def _announce(self, batches: List[Batch]) -> None:
        if self._rows and isinstance(network := self._worker.own, TaskNetwork) and network.read_ahead.is_possible:
            network.read_ahead.expect([sample for batch in batches for sample in references(batch.inputs)], is_new=True)

    def _with_samples(self, batch: Batch) -> Batch:
        if batch.labels is None or not isinstance(network := self._worker.own, TaskNetwork):
            return batch
        self._references[batch.number] = batch.inputs, batch.labels
        network.step = Step(self.round, self.client, batch.number, is_training=True)
        with seeds.preserved():
            piece = network.piece(references(batch.inputs))
        targets = targets_of(piece)
        labels = targets.float() if targets is not None else batch.labels if network.has_labels else None
        return Batch(piece.batch, None if labels is None else labels.to(network.device), batch.number)

    # Several small batches at once: a call of PyTorch takes as long as copying thousands of numbers, and between two steps its code is in no cache.
    def _gathered(self) -> Iterator[List[Batch]]:
        inputs, labels, order = self._worker.client_samples(self._rows, sum(self._sizes))
        at, together = 0, max(1, GATHERED // (inputs[0].numel() * max(self._sizes)))
        for first in range(0, len(self._sizes), together):
            sizes = self._sizes[first:first + together]
            rows = order[at:at + sum(sizes)]
            # Parts that autograd keeps apart, so that a step may change its own.
            x, y = (whole.index_select(0, rows).unsafe_split_with_sizes(sizes) for whole in (inputs, labels))
            yield list(map(Batch, x, y, range(first, first + len(sizes))))
            at += len(rows)

    def gradient(self, y: Tensor, batch: Batch) -> Tensor:
        moves, self._moves_buffers = self._moves_buffers, False
        if batch.inputs is None:
            return self._request(y, ["gradient", batch.number, moves])
        is_whole = batch.labels is None or batch.number in self._references
        with self.count.request(self._sizes[batch.number] if is_whole else len(batch.inputs)):
            return self._compute_gradient(y, batch, moves)

    def _compute_gradient(self, y: Tensor, batch: Batch, moves: bool) -> Tensor:
        network = self._worker.own
        network.memory.load(y)
        before = None if moves else network.buffers.read()
        if isinstance(network, TaskNetwork):
            # The algorithm may have changed the batch, so it is used as it is. The task's seeds must not reset the algorithm's.
            samples, labels = self._references[batch.number]
            network.step = Step(self.round, self.client, batch.number, is_training=True)
            with seeds.preserved():
                network.gradient(samples, labels, 1 / len(labels), batch=batch.inputs)
        else:
            assert batch.labels is not None
            network.gradient(batch.inputs, batch.labels, 1 / len(batch.labels))
        if before is not None:
            network.buffers.write(before)
        return network.memory.grad.to(y.device, copy=True)

    def model(self, x: Tensor) -> nn.Module:
        if self._worker.own.autocast.is_enabled:
            raise TypeError("precision: bfloat16 does not reach a loop around f.model; use f.gradient, or remove this key and use torch.autocast")
        self._model_calls += 1
        self._worker.own.memory.load(x, lend=True)
        self.count.watch(self._worker.own.module)
        return self._worker.own.buffers.train()

    def vector(self) -> Tensor:
        if self._model_calls > 1:
            self._note_aliases(sys._getframe(1).f_locals)
        return self._worker.own.memory.vector()

    def pack(self, v: Tensor) -> Tensor:
        if self._packed:
            notes.add("f.pack is called more than once per client, but only the last result is sent compressed; call it for the first update only.")
        self._packed = [v.detach().to("cpu", copy=True), self._request(v, ["pack"])]
        return self._packed[1].clone()

    def check_packed(self, place: str, name: str, update: Tensor) -> None:
        """Reject a first update that differs by more than rounding from the packed one, which the engine sends in its place."""
        if self._packed and all((update.detach().cpu() - v).abs().max() > 1e-3 * v.abs().max() + 1e-7 for v in self._packed):
            notes.reject(
                f"{place}: the returned update '{name}' is not the packed one, which would be sent in its place; call f.pack once, on "
                f"the final value of '{name}', and return its argument or its result."
            )

    def _note_aliases(self, variables: Dict[str, Any]) -> None:
        names = [name for name, value in variables.items() if value is self._worker.own.module]
        if len(names) > 1:
            notes.add(
                f"{' and '.join(names)} are the same module, because f.model always returns one object; for a separate model, use "
                "copy.deepcopy(f.model(x))."
            )
