"""
The Python worker process that the engine starts for a run. It reads one JSON call per line, [name, argument, …], and replies with one line.
Vectors and samples are exchanged through shared memory. No state that could affect a result is kept between calls, and the process exits when
its standard input is closed.

A call says `is_earlier` for a run that an earlier version started. Those seeded PyTorch alone and did not follow moved parameters, and such a
run must continue as it began.
"""

from __future__ import annotations

import gc
import json
import math
import mmap
import os
import signal
import sys
from contextlib import suppress
from pathlib import Path
from typing import IO, Any, Dict, List, Optional, TextIO, Tuple, Union

import torch
from torch import Tensor

from . import engine, samples, seeds, tensors, terminal
from .algorithm import Algorithm, Round
from .network import Network, Traits
from .objective import Objective
from .probe import Probe
from .program import Program, vectors
from .shared_memory import SharedFile
from .task_data import TaskData
from .task_network import TaskNetwork, TaskTraits
from .task_probe import TaskProbe


class _EngineGone(BaseException):
    """The engine has ended while this process was waiting for its reply."""


class Worker:
    """Handles calls from the engine by dispatching each to the method of the same name."""

    def __init__(self, program: Program, calls: TextIO, answers: TextIO) -> None:
        self._program, self._calls, self._answers = program, calls, answers
        self._network: Union[Network, TaskNetwork, None] = None
        self._algorithm: Optional[Algorithm] = None
        self._memory: Optional[mmap.mmap] = None
        self._file: Optional[SharedFile] = None
        self._dim, self._vectors, self._has_given_buffers = 0, 2, False

    @property
    def own(self) -> Union[Network, TaskNetwork]:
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
        self.without_model()
        if model["is_earlier"]:
            traits = {**traits, "draws_torch": False, "draws_python": False}
        if model.get("task"):
            task = TaskNetwork(self._program.task(model["kind"], model["options"]), model)
            task.adopt(TaskTraits(**traits))
            self._use(task)
        else:
            self._use(self._made(model, 0, Traits(**traits), buffers))
        self._has_given_buffers = buffers is not None

    def probe_task(self, model: Dict[str, Any]) -> Dict[str, Any]:
        """Creates the task that the following calls use, and returns the findings about it."""
        self.without_model()
        task = TaskNetwork(self._program.task(model["kind"], model["options"]), model)
        found = TaskProbe(task, model).report()
        self._use(task)
        return found

    def task_samples(self, kind: str, options: Dict[str, Any], train: List[int], test: List[int]) -> Dict[str, Any]:
        return TaskData(self._program.task(kind, options), {}).describe(train, test)

    def start(self, model: Dict[str, Any], seed: int) -> None:
        """Writes the module's initial parameters and changing buffers for a seed to shared memory. Constant buffers ignore the seed."""
        if isinstance(self.own, TaskNetwork) and self.own.seed != model["task"]["seed"]:
            self.model(model, self.own.traits._asdict(), None)
        seeded = self.own
        if isinstance(seeded, Network):
            seeded = self._made(model, seed, Traits(buffers=seeded.changing))
        self._vector(0).copy_(seeded.start)
        self._buffers().copy_((self.own if self._has_given_buffers else seeded).buffers.first)

    def use(self, kind: str, options: Dict[str, Any], dim: int, is_earlier: bool) -> None:
        if not is_earlier:
            seeds.seed_all(0)
        self._algorithm, self._dim, self._is_earlier = self._program.algorithm(kind, options), dim, is_earlier
        self._down, self._own, self._kept, self._up = vectors(type(self._algorithm))

    def without_model(self) -> None:
        was_task, self._network = isinstance(self._network, TaskNetwork), None
        if was_task:
            gc.collect()        # before the next model takes its memory

    def samples(self, kind: str, options: Dict[str, Any], clients: int) -> Tuple[str, int, List[str], bool]:
        """
        Writes a dataset to a file, and returns its path, its size, notes, and whether each client has its own samples. The engine reads
        the file and then calls `close`.
        The random seeds are fixed, so every call produces the same samples. A file that seeds `random` or NumPy itself keeps its seeds.
        """
        self._program.random_state.restore()
        torch.manual_seed(0)
        is_per_client = self._program.is_per_client(kind, options)
        parts = {f"client{i}_": {**options, "client": i} for i in range(clients)} if is_per_client else {"": options}
        datasets = {prefix: self._program.samples(kind, values) for prefix, values in parts.items()}
        notes: List[str] = []

        def write(file: IO[bytes]) -> None:
            arrays = samples.write(file, datasets)
            with seeds.preserved():
                notes.extend(samples.random_notes(kind, arrays, datasets))

        file = SharedFile()
        file.write(write)
        self._file = file
        return file.path, os.path.getsize(file.path), notes, is_per_client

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
        assert isinstance(self.own, Network)
        return math.isfinite(self.own.by_inputs(inputs, labels, self._part(end, inputs.numel())))

    def outputs(self, rows: int) -> List[int]:
        inputs, labels, end = self._samples(rows)
        self._load_buffers()
        assert isinstance(self.own, Network)
        z, losses = self.own.evaluate(inputs, labels)
        self._part(end, len(z)).copy_(z)
        if len(losses):
            self._part(end + len(z), len(losses)).copy_(losses)
        return [len(z), len(losses)]

    def results(self, rows: int, for_metrics: bool, with_own_metrics: bool) -> None:
        inputs, labels, end = self._samples(rows)
        self._load_buffers()
        assert isinstance(self.own, TaskNetwork)
        table = self.own.results(inputs, labels, for_metrics, with_own_metrics).reshape(-1)
        self._part(end, len(table)).copy_(table)

    def client(self, call: Dict[str, Any]) -> None:
        _seed(call["seed"], self._is_earlier)
        assert self._algorithm is not None
        taken = [self._vector(2 + i) for i in range(len(self._down) + len(self._own))]
        own = dict(zip(self._own, taken[len(self._down):]))
        self._load_buffers(call["are_frozen"])
        try:
            self._give(self._algorithm.client(Objective(self, call), *taken[:len(self._down)], **own), "client", self._up + self._own)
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

    def _use(self, network: Union[Network, TaskNetwork]) -> None:
        self._network, self._dim = network, network.dim
        self._place()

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
