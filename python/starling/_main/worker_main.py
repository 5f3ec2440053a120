"""The main function of a worker process, and the calls that need no PyTorch. No state that could affect a result is kept between calls."""

from __future__ import annotations

import os
import sys
from contextlib import nullcontext
from pathlib import Path
from typing import Any, Dict, List, Optional

import numpy as np

from .._algorithms.component_worker import ComponentWorker
from .._common import seeds
from .._common.heap import release_free_memory
from .._data.task_data import TaskData
from .._gpu import visible_gpu
from .._launcher import engine
from .._plugin.import_hooks import when_imported
from .._plugin.opened_files import OpenedFiles
from .._plugin.plugin_loader import Program
from .._protocol.areas import Areas
from .._protocol.calls import engine_call
from .._protocol.connection import Arena, Connection
from .._task.task_methods import find_methods
from .._worker.client_worker import ClientWorker
from .._worker.portable_fork import PortableFork, read_instruction_set
from .state_check import StateCheck


class PlugInCalls:
    """Answers the engine's questions about the plug-in."""

    def __init__(self, program: Program) -> None:
        self._program = program
        self._fork: Optional[PortableFork] = None

    @engine_call
    def describe(self) -> Dict[str, Any]:
        content = self._program.describe()
        if content["models"] or any(task.get("python_reason") is None for task in content["tasks"]):
            self._fork = PortableFork.try_start(self._program)
        return {**content, "has_portable_fork": self._fork is not None}

    @engine_call
    def prepare_portable_start(self, model: Dict[str, Any], traits: Dict[str, Any], seed: int) -> None:
        """See `PortableFork.prepare_start`."""
        if self._fork is not None:
            self._fork.prepare_start(model, traits, seed)

    @engine_call
    def write_portable_start(self, model: Dict[str, Any], traits: Dict[str, Any], seed: int, path: str) -> bool:
        """See `PortableFork.try_write_start`. Only the first worker has a fork."""
        return self._fork is not None and self._fork.try_write_start(model, traits, seed, path)

    @engine_call
    def sources(self) -> Dict[str, Any]:
        return self._program.describe_sources()

    @engine_call
    def show_note(self, text: str) -> None:
        print(f"note: {text}", file=sys.stderr)

    @engine_call
    def signature(self) -> str:
        """Return the versions and the CPU instruction set, which must match for results to be bit-identical."""
        python = f"python {sys.version.split()[0]}"
        if (torch := sys.modules.get("torch")) is None:
            return f"{python}; numpy {np.__version__}"
        instructions = read_instruction_set().split()[0].lower()
        return f"{python}; torch {torch.__version__}; {instructions}"

    @engine_call
    def task_samples(
        self, kind: str, options: Dict[str, Any], train: List[int], test: List[int], as_numpy2: bool, methods: Optional[List[str]],
        needs_labels: bool, is_optional: bool,
    ) -> Dict[str, Any]:
        task = self._program.task(kind, options)
        has_weights = "sample_weights" in find_methods(task, methods)
        data = TaskData(task, {})
        if is_optional:
            train = [client for client in train if data.is_available(2 * client)]
            test = [client for client in test if data.is_available(2 * client + 1)]
        description = data.describe(train, test, as_numpy2, has_weights, needs_labels)
        # Training creates the datasets again.
        del task, data
        release_free_memory()
        return description


def main(path: str, files: Dict[str, bytes], torch_fault: str, has_gpu: bool) -> None:
    """Load a plug-in and serve the engine. `torch_fault` says why PyTorch cannot be imported, which only a `starling.Client` can do without."""
    connection, arena, program = Connection(), Arena(), Program(Path(path), files)
    program.sources.install()
    opened = OpenedFiles(program.path.parent)
    opened.install()
    engine.IS_WORKER = True
    lacks_torch = torch_fault and f"{program.path.name}: {torch_fault}"
    when_imported("torch", _configure_torch)
    try:
        with visible_gpu.keep_choice() if has_gpu else nullcontext():
            program.load()
    except (Exception, SystemExit) as failure:
        connection.reject((isinstance(failure, (ImportError, OSError)) and lacks_torch) or program.explain(failure))
        return
    opened.end_import()
    if lacks_torch and not program.has_clients():
        connection.reject(lacks_torch)
        return
    areas = Areas(arena)
    handlers = _create_handlers(program, connection, arena, areas)
    connection.serve([arena, areas, PlugInCalls(program), ComponentWorker(program, areas), *handlers], program.explain)
    arena.close()


def _configure_torch(torch: Any) -> None:
    torch.set_num_threads(1)
    # In PyTorch 2 the public function imports the compiler, for one flag, which takes a second. The variable sets that flag too.
    os.environ["TORCHINDUCTOR_DETERMINISTIC"] = "1"
    getattr(torch._C, "_set_deterministic_algorithms", torch.use_deterministic_algorithms)(True, warn_only=True)
    seeds.repeat_last()


def _create_handlers(program: Program, connection: Connection, arena: Arena, areas: Areas) -> List[object]:
    clients = ClientWorker(program, arena)
    if sys.modules.get("torch") is None:
        return [clients, StateCheck(connection, arena, clients)]
    from .._algorithms.algorithm_worker import AlgorithmWorker
    from .._model.memory_fill import SkipFilling
    from .._worker.derivative_calls import DerivativeCalls
    from .._worker.module_calls import ModuleCalls
    from .._worker.native_task import NativeTask
    from .._worker.native_worker import NativeWorker
    from .._worker.saved_check import SavedCheck
    from .._worker.task_calls import TaskCalls
    from .._worker.model_calls import Worker

    worker = Worker(program, connection, arena)
    worker.forms = {"module": ModuleCalls(program, worker), "task": TaskCalls(program, connection, worker)}
    arena.on_resize = worker.place
    # In constructors and checked calls, an uninitialised tensor still gives NaN at once.
    connection.around_training = lambda: nullcontext() if arena.is_checked else SkipFilling()
    connection.around_call = worker.gpu.watch_allocations
    algorithms = AlgorithmWorker(program, connection, worker, areas)
    checks = [StateCheck(connection, arena, clients, worker, algorithms), SavedCheck(worker)]
    native = [NativeWorker(program, worker, connection), NativeTask(worker, connection)]
    return [clients, worker, *worker.forms.values(), worker.gpu, DerivativeCalls(worker), algorithms, *native, *checks]
