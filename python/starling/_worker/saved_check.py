"""After the last round, checks that a new module with the saved tensors gives the outputs of the module that was evaluated."""

from __future__ import annotations

from typing import List, Union

from torch import Tensor, nn

from .._data.references import references
from .._model.network import Network
from .._protocol import notes
from .._protocol.calls import engine_call
from .._reflection.user_code import References, list_methods
from .._task.task_evaluation import OUTPUT_COLUMNS, TaskEvaluation, list_metrics
from .._task.task_network import TaskNetwork
from ..task import Step
from .model_calls import Worker

# The largest model, in bytes, of which a second copy is created: in any case, and if one of its variables has changed.
_MAX_BYTES = 1 << 28
_MAX_SUSPECT_BYTES = 1 << 30


class SavedCheck:
    """The saved tensors are the first vector and the buffers in shared memory."""

    def __init__(self, worker: Worker) -> None:
        self._worker = worker

    @engine_call
    def check_saved(self, rows: int) -> bool:
        """Compare both modules on the samples in shared memory. Returns False if the worker's model must be created again."""
        worker = self._worker
        assert worker.check is not None
        worker.check.check_tensors()
        changed = worker.check.variables.find_changes()
        size = sum(tensor.numel() * tensor.element_size() for tensor in [*worker.own.module.parameters(), *worker.own.module.buffers()])
        if size > (_MAX_SUSPECT_BYTES if changed else _MAX_BYTES) or _wraps_global_module(worker.own):
            return True
        try:
            evaluated = self._evaluate(worker.own, rows)
        except Exception:       # a metric such as AUC may need more samples
            return True
        try:
            fresh = worker.create_copy()
            differs = _find_differences(evaluated, self._evaluate(fresh, rows))
        except Exception as failure:
            notes.add(f"The saved model could not be compared with the evaluated one: {type(failure).__name__}: {failure}")
            return False
        if not set(fresh.module.parameters()).isdisjoint(worker.own.module.parameters()):
            return False
        # What differs between two evaluations of one module, such as a timing, proves nothing.
        if differs.any():
            differs &= ~_find_differences(evaluated, self._evaluate(worker.own, rows))
        notable = worker.check.variables.find_notable_changes()
        fitted = worker.check.set_by_data
        if differs.any() and fitted and set(notable) <= set(fitted):
            names = notes.list_names(fitted)
            notes.report("fitted", f"The model file lacks {names}, which the task's `data` sets, so run.model() calls that method.")
        else:
            self._report(differs, notable or changed)
        return True

    def _report(self, differs: Tensor, changed: List[str]) -> None:
        cause = notes.list_names(changed) or "state outside its state dict"
        remedy = f"because it lacks {cause}; keep such values in buffers of the model, and list them in the task's `state`."
        outputs_differ = differs[OUTPUT_COLUMNS].any() if isinstance(self._worker.own, TaskNetwork) else differs.any()
        if outputs_differ:
            notes.reject(f"The saved model would not give the outputs of the evaluated one, {remedy}")
        elif differs.any():
            notes.add(f"The saved model has another loss or other metrics than the evaluated one, {remedy}")

    def _evaluate(self, network: Union[Network, TaskNetwork], rows: int) -> Tensor:
        inputs, labels = self._worker.prepare_evaluation(network, rows)
        if isinstance(network, Network):
            network.memory.load(network.memory.flat)
            return network.layers(inputs.clone())[0].reshape(-1, 1).float()
        network.step = Step()
        return TaskEvaluation(network, ["loss", "accuracy", *list_metrics(network.traits)], False).compute_table(references(inputs), labels)


# Returns whether each column differs by more than rounding.
def _find_differences(one: Tensor, other: Tensor) -> Tensor:
    return ((one - other).abs() > 1e-3 * one.abs().amax(0) + 1e-6).any(0)


# Calling `model` again would change the module that is in use.
def _wraps_global_module(network: Union[Network, TaskNetwork]) -> bool:
    if not isinstance(network, TaskNetwork):
        return False
    references = References(method for name, method in list_methods(type(network.task)) if name in ("model", "__init__"))
    return any(isinstance(namespace.get(name), nn.Module) for (_, name), namespace in references.globals.items())
