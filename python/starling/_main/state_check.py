"""
Checks that user code keeps no state between calls. A worker serves many clients in no fixed order, and a checkpoint has none of its memory.

The engine wraps a few of a run's training calls in `checked`. If such a call changes a variable, it is repeated to tell state from a cache.
"""

from __future__ import annotations

from contextlib import ExitStack
from typing import TYPE_CHECKING, Any, Callable, List, Optional, Set, Union

import numpy as np

from .._protocol import logged_values, notes
from .._protocol.areas import Area
from .._protocol.calls import HANDLERS, TRAINING, engine_call
from .._protocol.connection import Arena, Connection
from .._state.variable_watch import VariableWatch
from .._worker.client_worker import ClientWorker

if TYPE_CHECKING:
    from .._algorithms.algorithm_worker import AlgorithmWorker
    from .._worker.model_calls import Worker

# A repetition needs copies of the shared memory, so it is left out beyond this many numbers.
_MAX_REPEATED = 1 << 27


class StateCheck:
    """Runs another call of this worker between two comparisons. `worker` and `algorithms` are None without PyTorch."""

    def __init__(
        self, connection: Connection, arena: Arena, clients: ClientWorker, worker: Optional[Worker] = None,
        algorithms: Optional[AlgorithmWorker] = None,
    ) -> None:
        self._connection = connection
        self._arena = arena
        self._clients = clients
        self._worker = worker
        self._algorithms = algorithms
        # The variables that have changed without affecting a repeated call, such as caches and logs.
        self._harmless: Set[str] = set()

    @engine_call
    def checked(self, name: str, arguments: List[Any], may_repeat: bool, dim: int) -> Any:
        """Return the answer of the call `name`, and report the state that it leaves behind. `dim` is the length of a vector."""
        # A nested call is covered by the check of the outer one.
        if self._arena.is_checked:
            return self._connection.dispatch(name, arguments)
        self._arena.is_checked = True
        try:
            return self._check_call(name, arguments, may_repeat, dim)
        finally:
            self._arena.is_checked = False

    def _check_call(self, name: str, arguments: List[Any], may_repeat: bool, dim: int) -> Any:
        model = self._worker.check if self._worker is not None and TRAINING[name].uses_model else None
        algorithms = self._algorithms if _answers(self._algorithms, name) else None
        memory: Union[Arena, Area] = self._arena if algorithms is None else algorithms.area
        watches = self._list_watches(name)
        # GPU kernels need not be deterministic.
        may_repeat &= memory.size <= _MAX_REPEATED and (self._worker is None or self._worker.gpu.device is None)
        before = [watch.read() for watch in watches]
        with ExitStack() as stack:
            repetition = None
            if may_repeat:
                repetition = _Repetition(memory, lambda: self._connection.dispatch(name, arguments))
                if algorithms is not None:
                    stack.enter_context(algorithms.requests.recording())
            with ExitStack() as first_call:
                if model is not None:
                    first_call.enter_context(model.watching(name))
                answer = self._connection.dispatch(name, arguments)
            changes = [watch.find_changes(earlier) for watch, earlier in zip(watches, before)]
            results = [slice(dim, 2 * dim)] if algorithms is None else algorithms.result_places
            if model is not None:
                model.check_tensors(repetition.run if repetition is not None and algorithms is not None else None)
            changed = [label for labels in changes for label in labels]
            is_state = repetition.depends_on(watches, changes, results) if repetition is not None and changed else None
            if is_state:
                _reject_state(watches, changes, name)
                return answer
            if is_state is False:
                self._harmless.update(changed)
        for watch in watches:
            _note_changes(watch, name, self._harmless)
        return answer

    def _list_watches(self, name: str) -> List[VariableWatch]:
        if _answers(self._clients, name) or self._worker is None or self._algorithms is None:
            return [self._clients.watch]
        model = self._worker.check
        watches = [] if model is None or not TRAINING[name].uses_model else [model.variables]
        if _answers(self._algorithms, name):
            self._algorithms.watch.foreign_module = None if model is None else self._worker.own.module
            watches.append(self._algorithms.watch)
        return watches


class _Repetition:
    """Repeats a call on the inputs that are in shared memory when this object is created."""

    def __init__(self, arena: Union[Arena, Area], call: Callable[[], Any]) -> None:
        self._memory = np.frombuffer(arena.memory, np.float32, arena.size)
        self._inputs = self._memory.copy()
        self._call = call

    def run(self) -> Any:
        """Return the shared memory after a repetition, or None if that failed. The first call's results stay in place."""
        first = self._memory.copy()
        self._memory[:] = self._inputs
        try:
            with logged_values.muted():
                self._call()
            return self._memory.copy()
        except Exception:       # user code need not expect to be repeated
            return None
        finally:
            self._memory[:] = first

    def depends_on(self, watches: List[VariableWatch], changes: List[List[str]], results: List[slice]) -> Optional[bool]:
        """Whether the changed variables affect the call's results, or None if that is unknown. They keep their values."""
        backups = [watch.back_up(labels) for watch, labels in zip(watches, changes)]
        if None in backups:
            return None

        def run_and_restore() -> Any:
            memory = self.run()
            for restore in filter(None, backups):
                restore()
            return memory

        second = run_and_restore()
        if second is None:
            return None
        if _are_close(self._memory, second, results):
            return False
        # If equal variables do not give equal results either, the cause is elsewhere, such as an unseeded generator.
        third = run_and_restore()
        return True if third is not None and _are_close(second, third, results) else None


def _answers(handler: object, call: str) -> bool:
    return HANDLERS[call] == type(handler).__name__


def _are_close(one: Any, other: Any, parts: List[slice]) -> bool:
    with np.errstate(all="ignore"):
        return not any(np.abs(one[part] - other[part]).max() > 1e-5 * np.abs(one[part]).max() for part in parts)


def _reject_state(watches: List[VariableWatch], changes: List[List[str]], call: str) -> None:
    generators = [label for watch, labels in zip(watches, changes) for label in labels if watch.is_random(label)]
    if generators:
        notes.reject_new(_describe_generators(generators))
        return
    changed = dict.fromkeys(label for labels in changes for label in labels)
    notes.reject(
        f"{notes.list_names(list(changed))}: training changes this state, and the same inputs then give another result. "
        f"Starling does not store it, and a worker's clients share it; {TRAINING[call].remedy}."
    )


def _describe_generators(labels: List[str]) -> str:
    return (
        f"{notes.list_names(labels)}: a worker's clients share this random number generator, so results depend on parallelism and "
        "on resuming; use the global generators, which Starling seeds."
    )


def _note_changes(watch: VariableWatch, call: str, harmless: Set[str]) -> None:
    changed = [label for label in watch.find_notable_changes() if label not in harmless]
    generators = [label for label in changed if watch.is_random(label)]
    if generators:
        notes.add(_describe_generators(generators))
    if others := [label for label in changed if label not in generators]:
        notes.add(
            f"{notes.list_names(others)}: this changes during the run, but is neither kept per client nor stored. That is harmless for a "
            f"cache or a log. Otherwise, {TRAINING[call].remedy}."
        )
