"""Creates a `starling.Task` with its module, and answers the calls that only tasks have."""

from __future__ import annotations

import base64
from typing import Any, Dict, List, Optional, cast

import numpy as np

from .._data.references import FIELDS, references
from .._plugin.plugin_loader import Program
from .._protocol.calls import engine_call, training_call
from .._protocol.connection import Connection
from .._task.task_evaluation import TaskEvaluation
from .._task.own_training import train_client
from .._task.task_network import TaskNetwork, TaskTraits
from .._task.task_probe import TaskProbe
from ..task import Step
from .engine_batches import EngineBatches
from .model_check import ModelCheck
from .model_calls import STATE_REMEDY, Worker


class TaskCalls:
    """The `ModelForm` of tasks."""

    is_large = True

    def __init__(self, program: Program, connection: Connection, worker: Worker) -> None:
        self._program = program
        self._connection = connection
        self._worker = worker

    @property
    def network(self) -> TaskNetwork:
        return cast(TaskNetwork, self._worker.own)

    @engine_call
    def probe_task(self, model: Dict[str, Any]) -> Dict[str, Any]:
        """Creates the task that the following calls use, and returns the findings about it."""
        self._worker.without_model()
        task = self._create_task(model)
        check = ModelCheck(task)
        found = TaskProbe(task, model).report()
        self._worker.use_network(task, model, check)
        return found

    @engine_call
    def results(self, rows: int, for_metrics: bool, wanted: List[str]) -> None:
        inputs, labels, end = self._worker.view_samples(rows)
        self._worker.restore_evaluated_model()
        evaluated = references(inputs)
        self.network.read_ahead.expect_unless_busy(evaluated)
        table = TaskEvaluation(self.network, wanted, for_metrics).compute_table(evaluated, labels).reshape(-1)
        self._worker.view_memory(end, len(table)).copy_(table)

    @engine_call
    def set_step(self, *position: Any) -> None:
        """Tells a task the round, client and local step of the next call. There are no arguments outside of local training."""
        self.network.step = Step(*position)

    @engine_call
    def expect_samples(self, encoded: str, is_new: bool) -> None:
        """Announces the references of a task's next batch. With `is_new`, it is the first one of a client or an evaluation."""
        read_ahead = self.network.read_ahead
        fields = np.frombuffer(base64.b64decode(encoded), np.float32).reshape(-1, FIELDS)
        read_ahead.expect(references(fields) if read_ahead.is_running else [], is_new)

    @training_call(STATE_REMEDY)
    def fit_task(self, rows: int, call: Dict[str, Any]) -> int:
        """
        Runs a task's own training on a client's samples, and writes the result to the second vector. The engine forms the batches.

        Returns the number of samples that `fit` has taken from its loader.
        """
        inputs, _, end = self._worker.view_samples(rows)
        batches = EngineBatches(self._connection, self._worker, end)

        def train() -> int:
            with self._worker.lent(call["are_frozen"]):
                result, samples = train_client(self.network, references(inputs), batches.fetch, call)
                self._worker.vector(1).copy_(result)
            return samples

        return self._worker.strict_mode.run(train)

    def create(self, model: Dict[str, Any], traits: Dict[str, Any], buffers: Optional[str]) -> TaskNetwork:
        task = self._create_task(model)
        task.adopt(TaskTraits(**traits))
        return task

    def provide_seeded(self, model: Dict[str, Any], seed: int) -> TaskNetwork:
        if self.network.seed != model["task"]["seed"]:
            self._worker.model(model, self.network.traits._asdict(), None)
        return self.network

    def create_copy(self, model: Dict[str, Any]) -> TaskNetwork:
        assert self._worker.check is not None
        fresh = self._create_task(model)
        vars(fresh.task).update(self._worker.check.variables.read_setup_attributes())
        fresh.data = self.network.data
        fresh.read_ahead.cache = self.network.read_ahead.cache
        fresh.adopt(self.network.traits)
        return fresh

    def take_back(self, model: Dict[str, Any]) -> None:
        self.network.memory.take_back()

    def _create_task(self, model: Dict[str, Any]) -> TaskNetwork:
        return TaskNetwork(self._program.task(model["kind"], model["options"]), model, self._worker.gpu.device)
