"""The calls with which the engine trains and evaluates a `starling.Client`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Dict, List, Optional, Sequence, Tuple

import numpy as np
import numpy.typing as npt

from .._common import seeds
from .._data.references import FIELDS, Reference, references
from .._data.task_data import TaskData, has_trial_samples
from .._plugin.plugin_loader import Program
from .._protocol.calls import engine_call, training_call
from .._protocol.connection import Arena
from .._state.variable_watch import VariableWatch
from ..client import Arrays, Client
from ..task import check_metric_names

# A trial evaluation on so many samples reveals the names of the metrics. With a few, metrics that need every class would fail.
_TRIAL_SAMPLES = 1024


class ClientWorker:
    """Converts between the flat vector in shared memory and the arrays of one client class."""

    def __init__(self, program: Program, arena: Arena) -> None:
        self._program, self._arena = program, arena

    @engine_call
    def probe_client(self, model: Dict[str, Any]) -> Dict[str, Any]:
        """Create the client that the following calls use, and return the findings about it."""
        self.client_model(model)
        for method in "fit", "evaluate":
            if getattr(type(self._client), method) is getattr(Client, method):
                raise TypeError(f"{self._name} must define {method}(self, parameters, samples, config)")
        names: List[str] = []
        if model["task"]["is_evaluated"] and has_trial_samples(self._data, model):
            dataset = model["task"]["trial"]
            count = len(self._data.dataset(dataset))
            rows = sorted({i * count // _TRIAL_SAMPLES for i in range(_TRIAL_SAMPLES)})
            names = list(self._evaluate([array.copy() for array in self._first], [Reference(dataset, row, row) for row in rows])[2])
            check_metric_names(f"{self._name}.evaluate", names)
        layout = [(f"arr_{i}", array.shape) for i, array in enumerate(self._first)]
        return dict(layout=layout, changing=[], traits=dict(metrics=names, layout=layout), width=0, whole_batch=True, whole_evaluation=True)

    @engine_call
    def client_model(self, model: Dict[str, Any]) -> None:
        """Create the client that the following calls use."""
        self._client: Client = self._program.task(model["kind"], model["options"])
        self._name, self._data = model["kind"], TaskData(self._client, model["task"]["fingerprints"])
        seeds.seed_all(model["task"]["seed"])
        self._first = self._arrays(self._client.parameters(), "parameters")
        self._dim = sum(array.size for array in self._first)
        if self._dim == 0 or not all(array.size and np.isfinite(array).all() for array in self._first):
            raise ValueError(f"{self._name}.parameters must return at least one array, and none that is empty or not finite")
        self.watch = VariableWatch(self._client)

    @engine_call
    def client_start(self, model: Dict[str, Any]) -> None:
        """Write the initial parameters for the experiment's seed to the first vector."""
        self.client_model(model)
        self._write(self._first, 0)

    @training_call('create it inside fit, and read config["round"] for a schedule', uses_model=False)
    def fit(self, rows: int, config: Dict[str, Any]) -> None:
        """Train from the first vector, and write the result to the second."""
        samples = self._data.samples(self._references(rows))
        seeds.seed_all(config["seed"])
        arrays, count, _ = self._triple(self._client.fit(self._read(), samples, config), "fit", "its arrays")
        if count != rows:
            raise ValueError(
                f"{self._name}.fit returned the count {count} for {rows} samples; return len(samples), because updates are weighted by the "
                "sizes in the data partition"
            )
        arrays = self._arrays(arrays, "fit")
        if (found := [array.shape for array in arrays]) != (wanted := [array.shape for array in self._first]):
            raise ValueError(f"{self._name}.fit returned arrays of the shapes {found}, but those of parameters() are {wanted}")
        self._write(arrays, 1)

    @engine_call
    def evaluate(self, rows: int, names: List[str]) -> None:
        """Evaluate the first vector, and replace the samples by the loss, its weight and the named metrics, as float64."""
        loss, count, metrics = self._evaluate(self._read(), self._references(rows))
        if set(metrics) != set(names):
            raise TypeError(f"{self._name}.evaluate must return the same metrics in every call, but gave {names} and then {list(metrics)}")
        table = np.array([loss, count, *(metrics[name] for name in names)], np.float64).view(np.float32)
        self._numbers(self._arena.vectors * self._dim, len(table))[:] = table

    def _evaluate(self, parameters: Arrays, samples: Sequence[Reference]) -> Tuple[float, float, Dict[str, float]]:
        config = dict(round=None, client=None, rate=None, seed=samples[0].seed % 2 ** 32)
        read = self._data.samples(samples)
        seeds.seed_step(samples[0].seed, 2)
        loss, count, metrics = self._triple(self._client.evaluate(parameters, read, config), "evaluate", "its mean loss")
        try:
            numbers = float(loss), float(count), {name: float(value) for name, value in metrics.items()}
        except (TypeError, ValueError):
            raise TypeError(f"{self._name}.evaluate must return single numbers as its loss, its count and its metrics") from None
        if not 0 < numbers[1] < float("inf"):
            raise ValueError(f"{self._name}.evaluate returned the count {count}; return len(samples), or another number > 0")
        return numbers

    def _triple(self, result: Any, method: str, first: str) -> Sequence[Any]:
        if not isinstance(result, (tuple, list)) or len(result) != 3 or not isinstance(result[2], Mapping):
            raise TypeError(f"{self._name}.{method} must return {first}, the number of samples and a dict")
        return result

    def _arrays(self, values: Optional[Sequence[Any]], method: str) -> Arrays:
        if not isinstance(values, (tuple, list)):
            raise TypeError(f"{self._name}.{method} must give a list of NumPy arrays, not a {type(values).__name__}")
        arrays = [np.array(value) for value in values]
        for i, array in enumerate(arrays):
            if array.dtype.kind != "f":
                raise TypeError(
                    f"{self._name}.{method}: array {i} holds {array.dtype} values, but parameters are averaged as float32; leave out "
                    "counters and indices, or convert the array with .astype(float)"
                )
        return arrays

    def _read(self) -> Arrays:
        parts = np.split(self._numbers(0, self._dim), np.cumsum([array.size for array in self._first])[:-1])
        return [part.astype(like.dtype).reshape(like.shape) for part, like in zip(parts, self._first)]

    def _write(self, arrays: Arrays, vector: int) -> None:
        self._numbers(vector * self._dim, self._dim)[:] = np.concatenate([array.ravel() for array in arrays])

    def _references(self, rows: int) -> Sequence[Reference]:
        return references(self._numbers(self._arena.vectors * self._dim, rows * FIELDS).reshape(rows, FIELDS))

    def _numbers(self, at: int, count: int) -> npt.NDArray[np.float32]:
        return np.frombuffer(self._arena.memory, np.float32, count, 4 * at)
