"""
A fork of the first worker that creates the initial values of translated models without vector instructions.

PyTorch chooses its instruction set when it first computes something. A fork from before that moment can choose another one, which spares
the engine a second process that would import PyTorch again.
"""

from __future__ import annotations

import json
import os
import socket
import sys
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any, Dict, Optional

from .._common import tensors
from .._common.forks import start_fork
from .._plugin.plugin_loader import Program

if TYPE_CHECKING:
    from torch import Tensor

_MESSAGE_BYTES = 1 << 20
_IDLE_SECONDS = 300
_YES = b"y"


class PortableFork:
    """The worker's end. The fork exits after a failure, and when it has been idle for five minutes."""

    def __init__(self, program: Program) -> None:
        self._connection, self._close = start_fork(self, lambda connection: _serve(connection, program))

    @staticmethod
    def try_start(program: Program) -> Optional[PortableFork]:
        """Return a fork, or None if the worker cannot be forked or PyTorch has already chosen vector instructions."""
        if sys.platform != "linux" or len(os.listdir("/proc/self/task")) > 1:
            return None
        try:
            fork = PortableFork(program)
        except OSError:
            return None
        return fork if fork._receive_confirmation() else None

    def prepare_start(self, model: Dict[str, Any], traits: Dict[str, Any], seed: int) -> None:
        """Let the fork create the values for a later `try_write_start`, without waiting for it."""
        with suppress(OSError):
            self._connection.send(json.dumps([model, traits, seed, None]).encode())

    def try_write_start(self, model: Dict[str, Any], traits: Dict[str, Any], seed: int, path: str) -> bool:
        """Have the initial parameters and changing buffers written to a file, as the tensor `start`. Returns whether that worked."""
        try:
            self._connection.send(json.dumps([model, traits, seed, path]).encode())
        except OSError:
            self._close()
            return False
        return self._receive_confirmation()

    def _receive_confirmation(self) -> bool:
        try:
            is_confirmed = self._connection.recv(1) == _YES
        except OSError:
            is_confirmed = False
        if not is_confirmed:
            self._close()
        return is_confirmed


def read_instruction_set() -> str:
    """Return the vector instructions that PyTorch uses, such as AVX2. It cannot choose others afterwards."""
    configuration: str = sys.modules["torch"].__config__.show()
    return configuration.split("CPU capability usage: ")[-1].splitlines()[0]


def _serve(connection: socket.socket, program: Program) -> None:
    os.environ["ATEN_CPU_CAPABILITY"] = "default"
    if not read_instruction_set().startswith(("NO AVX", "DEFAULT")):
        return
    connection.settimeout(_IDLE_SECONDS)
    connection.send(_YES)
    prepared = None
    while request := connection.recv(_MESSAGE_BYTES):
        *arguments, path = json.loads(request)
        key = json.dumps(arguments)
        if key != prepared:
            start = _create_start(program, *arguments)
            prepared = key
        if path is not None:
            tensors.write(Path(path), {"start": start})
            connection.send(_YES)


def _create_start(program: Program, model: Dict[str, Any], traits: Dict[str, Any], seed: int) -> Tensor:
    import torch

    from .._model.network import Traits
    from .._task.task_network import TaskNetwork, TaskTraits
    from .module_calls import create_network

    if model.get("task"):
        task = TaskNetwork(program.task(model["kind"], model["options"]), model)
        task.adopt(TaskTraits(**traits))
        parts = [task.start, task.buffers.first]
    else:
        network = create_network(program, model, seed, Traits(buffers=traits["buffers"]))
        parts = [network.start, network.buffers.first]
    return torch.cat(parts)
