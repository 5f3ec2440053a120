"""The calls with which the engine runs a Python algorithm."""

from __future__ import annotations

from contextlib import closing
from typing import Any, Dict, List

from torch import Tensor

from . import seeds
from .algorithm import Round
from .connection import Connection
from .engine_requests import EngineRequests
from .objective import Objective
from .program import Program, vectors
from .variable_watch import VariableWatch
from .worker import Worker

# The first two vectors in shared memory are the model's parameters and its gradient.
_FIRST = 2


class AlgorithmWorker:
    """Passes vectors in shared memory to the `client` and `server` methods of one algorithm, and writes their results to the last places."""

    def __init__(self, program: Program, connection: Connection, worker: Worker) -> None:
        self._program = program
        self._worker = worker
        self.requests = EngineRequests(connection, worker)
        self.result_count = 0
        """The number of vectors that the last call has returned."""

    def use(self, kind: str, options: Dict[str, Any], dim: int, is_earlier: bool) -> None:
        if not is_earlier:
            seeds.seed_all(0)
        self._algorithm, self._worker.dim, self._is_earlier = self._program.algorithm(kind, options), dim, is_earlier
        self._down, self._own, self._kept, self._up = vectors(type(self._algorithm))
        self.watch = VariableWatch(self._algorithm)

    def client(self, call: Dict[str, Any]) -> int:
        """Train one client, and return the number of per-sample gradients that this process computed."""
        seeds.seed_all(call["seed"], torch_only=self._is_earlier)
        taken = self._take(self._down + self._own)
        own = dict(zip(self._own, taken[len(self._down):]))
        if self._worker.check is not None:
            self._worker.check.has_algorithm = True
        with self._worker.lent(call["are_frozen"]):
            f = Objective(self._worker, self.requests.send, call)
            with closing(f.count):
                result = self._algorithm.client(f, *taken[:len(self._down)], **own)
            self._give(result, "client", self._up + self._own)
        self.requests.end_call()
        f.check_packed(f"{type(self._algorithm).__name__}.client", self._up[0], result[self._up[0]])
        return f.count.total

    def server(self, seed: int, *call: Any) -> None:
        if not self._is_earlier:
            seeds.seed_all(seed)
        taken = self._take(self._kept + self._up)
        means = dict(zip(self._up, taken[len(self._kept):]))
        self._give(self._algorithm.server(Round(*call), *taken[:len(self._kept)], **means), "server", self._kept)

    def _take(self, names: List[str]) -> List[Tensor]:
        return [self._worker.vector(_FIRST + i) for i in range(len(names))]

    def _give(self, result: Any, method: str, names: List[str]) -> None:
        place, shape = f"{type(self._algorithm).__name__}.{method}", (self._worker.dim,)
        if not isinstance(result, dict) or set(result) != set(names):
            raise TypeError(f"{place} must return dict({', '.join(name + '=…' for name in names)})")
        self.result_count = len(names)
        for i, name in enumerate(names):
            if not isinstance(result[name], Tensor):
                raise TypeError(
                    f"{place}: '{name}' is a {type(result[name]).__name__}, but every update and state must be a tensor of shape {shape}; "
                    "for a single number, use torch.full_like(x, number)"
                )
            if tuple(result[name].shape) != shape:
                raise TypeError(f"{place}: '{name}' has shape {tuple(result[name].shape)}, not {shape}")
            self._worker.vector(i - len(names)).copy_(result[name].detach())
