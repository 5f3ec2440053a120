"""
The Python worker process that the engine starts for a run. It reads one JSON call per line, [name, argument, …], and replies with one line.
Vectors and samples are exchanged through shared memory. No state that could affect a result is kept between calls, and the process exits when
its standard input is closed.

A call says `is_earlier` for a run that an earlier version started. Those seeded PyTorch alone and did not follow moved parameters, and such a
run must continue as it began.
"""

from __future__ import annotations

import json
import math
import mmap
import os
import signal
import sys
from contextlib import suppress
from pathlib import Path
from typing import IO, Any, Dict, Iterator, List, Optional, TextIO, Tuple

import torch
from torch import Tensor, nn

from . import engine, samples, seeds, tensors, terminal
from .algorithm import Algorithm, Batch, Local, Round
from .network import Network, Traits
from .probe import Probe
from .program import Program, vectors
from .shared_memory import SharedFile

GATHERED = 1 << 16      # numbers


class _EngineGone(BaseException):
    """The engine has ended while this process was waiting for its reply."""


class Client(Local):
    """The client's objective f. It is computed by the user's module in this process, or by a built-in model in the engine."""

    def __init__(self, worker: Worker, call: Dict[str, Any]) -> None:
        self.round, self.client, self.clients, self.rate = call["round"], call["client"], call["clients"], call["rate"]
        self.steps, self._sizes, self._rows, self._worker = 0, call["sizes"], call["rows"], worker
        # Only the first gradient of the call and of each step moves the buffers.
        self._moves_buffers = True

    def batches(self) -> Iterator[Batch]:
        for batches in self._gathered() if self._rows else [[Batch(None, None, number) for number in range(len(self._sizes))]]:
            for batch in batches:
                self.steps += 1
                self._moves_buffers = True
                yield batch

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
        if batch.inputs is None or batch.labels is None:
            return self._worker.request(y, "gradient", batch.number, moves)
        network = self._worker.own
        network.memory.load(y)
        before = None if moves else network.buffers.read()
        network.gradient(batch.inputs, batch.labels, 1 / len(batch.labels))
        if before is not None:
            network.buffers.write(before)
        return network.memory.grad.clone()

    def model(self, x: Tensor) -> nn.Module:
        self._worker.own.memory.load(x, lend=True)
        return self._worker.own.buffers.train()

    def vector(self) -> Tensor:
        return self._worker.own.memory.vector()

    def pack(self, v: Tensor) -> Tensor:
        return self._worker.request(v, "pack")


class Worker:
    """Handles calls from the engine by dispatching each to the method of the same name."""

    def __init__(self, program: Program, calls: TextIO, answers: TextIO) -> None:
        self._program, self._calls, self._answers = program, calls, answers
        self._network: Optional[Network] = None
        self._algorithm: Optional[Algorithm] = None
        self._memory: Optional[mmap.mmap] = None
        self._file: Optional[SharedFile] = None
        self._dim, self._vectors, self._has_given_buffers = 0, 2, False

    @property
    def own(self) -> Network:
        """The user's module."""
        if self._network is None:
            raise RuntimeError("this experiment's model is computed by the engine: use f.gradient, or select a module defined in this file")
        return self._network

    # What the file has, and an experiment.

    def describe(self) -> Dict[str, Any]:
        return self._program.describe()

    def signature(self) -> str:
        """Returns the Python version, PyTorch version and CPU instruction set, which must match for results to be bit-identical."""
        build = torch.__config__.show()  # type: ignore[no-untyped-call]
        instructions = build.split("CPU capability usage: ")[-1].split()[0].lower()
        return f"python {sys.version.split()[0]}; torch {torch.__version__}; {instructions}"

    def probe(self, model: Dict[str, Any], is_corrected: bool, buffers: str) -> Dict[str, Any]:
        """Returns the findings about a module, and writes its buffers, if it has any, to a file."""
        with seeds.preserved():
            found = Probe(self._made({**model, "is_earlier": False}, seed=0), model["loss"], model["outputs"], is_corrected)
        if found.buffers:
            tensors.write(Path(buffers), found.buffers)
        return found.report()

    def model(self, model: Dict[str, Any], traits: Dict[str, Any], buffers: Optional[str]) -> None:
        """Creates the module that the following calls use. `buffers` is a file with those of `model.init`."""
        self._network = None
        if model["is_earlier"]:
            traits = {**traits, "draws_torch": False, "draws_python": False}
        self._network = self._made(model, 0, Traits(**traits), buffers)
        self._dim, self._has_given_buffers = self._network.dim, buffers is not None
        self._place()

    def start(self, model: Dict[str, Any], seed: int) -> None:
        """Writes the module's initial parameters and changing buffers for a seed to shared memory. Constant buffers ignore the seed."""
        seeded = self._made(model, seed, Traits(buffers=self.own.changing))
        self._vector(0).copy_(seeded.start)
        self._buffers().copy_((self.own if self._has_given_buffers else seeded).buffers.first)

    def use(self, kind: str, options: Dict[str, Any], dim: int, is_earlier: bool) -> None:
        if not is_earlier:
            seeds.seed_all(0)
        self._algorithm, self._dim, self._is_earlier = self._program.algorithm(kind, options), dim, is_earlier
        self._down, self._own, self._kept, self._up = vectors(type(self._algorithm))

    def without_model(self) -> None:
        self._network = None

    def samples(self, kind: str, options: Dict[str, Any]) -> Tuple[str, int, List[str]]:
        """
        Writes a dataset to a file, and returns its path, its size and notes. The engine reads the file and then calls `close`.
        The random seeds are fixed, so every call produces the same samples. A file that seeds `random` or NumPy itself keeps its seeds.
        """
        self._program.random_state.restore()
        torch.manual_seed(0)
        data, test = self._program.samples(kind, options)
        notes: List[str] = []

        def write(file: IO[bytes]) -> None:
            arrays = samples.write(file, data, test)
            with seeds.preserved():
                notes.extend(samples.random_notes(kind, arrays, data, test))

        file = SharedFile()
        file.write(write)
        self._file = file
        return file.path, os.path.getsize(file.path), notes

    def close(self) -> None:
        """Removes the file of the last `samples` or `arena` call."""
        if self._file is not None:
            self._file.close()
        self._file = None

    # The layout of shared memory: the model's parameters, its gradient, other vectors, its changing buffers, then samples.

    def arena(self, numbers: int, count: int) -> str:
        """Allocates shared memory and returns its path. The engine maps it and then calls `close`."""
        file = SharedFile()
        self._memory, self._vectors = file.map(4 * numbers), count
        self._file = file
        self._place()
        return file.path

    def client_samples(self, rows: int, count: int) -> Tuple[Tensor, Tensor, Tensor]:
        inputs, labels, end = self._samples(rows)
        return inputs, labels, self._part(end, count, torch.int32).long()

    # Work.

    def gradient(self, rows: int, scale: float, are_frozen: bool, of_representation: Optional[bool] = None) -> bool:
        """Computes the gradient. If a layer is given, asks the engine for the derivatives of an extra loss term on that layer."""
        inputs, labels, end = self._samples(rows)

        def term(z: Tensor, representation: Tensor) -> Tensor:
            values = (representation if of_representation else z).reshape(-1)
            shared = self._part(end, len(values)).copy_(values.detach())
            self._ask("slopes")
            return values.dot(shared)

        self._load_buffers(are_frozen)
        loss = self.own.gradient(inputs, labels, scale, None if of_representation is None else term)
        self._store_buffers()
        return math.isfinite(loss)

    def statistics(self, rows: int, is_first: bool) -> None:
        self._load_buffers()
        self.own.update_statistics(self._samples(rows)[0], is_first)
        self._store_buffers()

    def layer(self, rows: int, of_representation: bool) -> None:
        inputs, _, end = self._samples(rows)
        self._load_buffers()
        values = self.own.layers(inputs)[of_representation].reshape(-1)
        self._part(end, len(values)).copy_(values)

    def by_inputs(self, rows: int) -> bool:
        inputs, labels, end = self._samples(rows)
        self._load_buffers()
        return math.isfinite(self.own.by_inputs(inputs, labels, self._part(end, inputs.numel())))

    def outputs(self, rows: int) -> List[int]:
        inputs, labels, end = self._samples(rows)
        self._load_buffers()
        z, losses = self.own.evaluate(inputs, labels)
        self._part(end, len(z)).copy_(z)
        if len(losses):
            self._part(end + len(z), len(losses)).copy_(losses)
        return [len(z), len(losses)]

    def client(self, call: Dict[str, Any]) -> None:
        _seed(call["seed"], self._is_earlier)
        assert self._algorithm is not None
        taken = [self._vector(2 + i) for i in range(len(self._down) + len(self._own))]
        own = dict(zip(self._own, taken[len(self._down):]))
        self._load_buffers(call["are_frozen"])
        try:
            self._give(self._algorithm.client(Client(self, call), *taken[:len(self._down)], **own), "client", self._up + self._own)
            self._store_buffers()
        finally:
            if self._network is not None:
                self._network.memory.take_back()

    def server(self, seed: int, *call: Any) -> None:
        if not self._is_earlier:
            seeds.seed_all(seed)
        assert self._algorithm is not None
        taken = [self._vector(2 + i) for i in range(len(self._kept) + len(self._up))]
        means = dict(zip(self._up, taken[len(self._kept):]))
        self._give(self._algorithm.server(Round(*call), *taken[:len(self._kept)], **means), "server", self._kept)

    # Lines.

    def request(self, v: Tensor, *call: Any) -> Tensor:
        """Sends a request to the engine while the engine is waiting for the reply to its own call."""
        self._vector(0).copy_(v)
        self._ask(*call)
        return self._vector(1).clone()

    def _ask(self, *call: Any) -> None:
        self._say(call)
        if not self._calls.readline():
            raise _EngineGone

    def run(self) -> None:
        for line in iter(self._calls.readline, ""):
            name, *arguments = json.loads(line)
            try:
                self._say(["ok", getattr(self, name)(*arguments)])
            except (Exception, SystemExit) as failure:
                self._say(["error", self._program.explain(failure)])

    def _say(self, line: Any) -> None:
        self._answers.write(json.dumps(line) + "\n")
        self._answers.flush()

    def _made(self, model: Dict[str, Any], seed: int, traits: Traits = Traits(), buffers: Optional[str] = None) -> Network:
        _seed(seed, model["is_earlier"])
        told = model["told"]
        module = self._program.module(model["kind"], model["options"], told)
        if buffers is not None:
            module.load_state_dict(tensors.read(Path(buffers)), strict=False)
        shape, mode = told["image"] or [told["features"]], model["buffers"]
        network = Network(module, model["loss"], shape, model["outputs"], traits, model["is_earlier"], mode == "constant")
        network.buffers.are_frozen = mode == "frozen"
        return network

    def _buffers(self) -> Tensor:
        count = 0 if self._network is None else self._network.buffers.dim
        return self._part(self._vectors * self._dim, count) if count else torch.empty(0)

    def _load_buffers(self, are_frozen: bool = False) -> None:
        if self._network is not None and self._network.buffers.dim:
            self._network.buffers.are_frozen = are_frozen
            self._network.buffers.write(self._buffers())

    def _store_buffers(self) -> None:
        if self._network is not None and self._network.buffers.dim:
            self._buffers().copy_(self._network.buffers.read())

    def _give(self, result: Any, method: str, names: List[str]) -> None:
        place = f"{type(self._algorithm).__name__}.{method}"
        if not isinstance(result, dict) or set(result) != set(names):
            raise TypeError(f"{place} must return dict({', '.join(name + '=…' for name in names)})")
        for i, name in enumerate(names):
            if tuple(result[name].shape) != (self._dim,):
                raise TypeError(f"{place}: '{name}' has shape {tuple(result[name].shape)}, not {(self._dim,)}")
            self._vector(self._vectors - len(names) + i).copy_(result[name].detach())

    def _place(self) -> None:
        if self._network is not None and self._memory is not None and len(self._memory) >= 8 * self._dim:
            self._network.memory.place(self._vector(0), self._vector(1))

    # A tensor of its own: of a slice, autograd would take a gradient that is written for a changed input.
    def _vector(self, place: int) -> Tensor:
        return self._part(place * self._dim, self._dim)

    def _part(self, at: int, count: int, dtype: torch.dtype = torch.float32) -> Tensor:
        return torch.frombuffer(self._memory, dtype=dtype, count=count, offset=4 * at)

    def _samples(self, rows: int) -> Tuple[Tensor, Tensor, int]:
        at, width = self._vectors * self._dim + self.own.buffers.dim, rows
        for size in self.own.shape:
            width *= size
        inputs, labels = self.own.batch(self._part(at, width).view(rows, *self.own.shape), self._part(at + width, rows))
        return inputs, labels, at + width + rows


def _seed(seed: int, is_earlier: bool) -> None:
    torch.manual_seed(seed)
    if not is_earlier:
        seeds.seed_python(seed)


def _use_deterministic_algorithms() -> None:
    # In PyTorch 2 the public function imports the compiler, for one flag, which takes a second. The variable sets that flag too.
    os.environ["TORCHINDUCTOR_DETERMINISTIC"] = "1"
    getattr(torch._C, "_set_deterministic_algorithms", torch.use_deterministic_algorithms)(True, warn_only=True)


def main() -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)        # Ctrl-C is the engine's
    answers = os.fdopen(os.dup(1), "w", encoding="utf-8")
    os.dup2(2, 1)                                       # what the user prints goes to the terminal
    getattr(sys.stdout, "reconfigure")(line_buffering=True)
    calls = terminal.take_over_input()
    torch.set_num_threads(1)
    _use_deterministic_algorithms()
    engine.IS_WORKER = True
    program = Program(Path(sys.argv[1]))
    try:
        program.load()
    except (Exception, SystemExit) as failure:
        calls.readline()
        print(json.dumps(["error", program.explain(failure)]), file=answers, flush=True)
        return
    worker = Worker(program, calls, answers)
    with suppress(_EngineGone, BrokenPipeError):
        worker.run()
    worker.close()
