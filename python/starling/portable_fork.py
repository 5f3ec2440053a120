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
import weakref
from pathlib import Path
from typing import Any, Dict, Optional

from .forks import detach_from_worker, end_process
from .program import Program

_MESSAGE_BYTES = 1 << 20
_IDLE_SECONDS = 60
_YES = b"y"


class PortableFork:
    """The worker's end. The fork exits after a failure, and when it has been idle for a minute."""

    def __init__(self, program: Program) -> None:
        self._connection, other_end = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        worker = os.getpid()
        sys.stdout.flush()
        process = os.fork()
        if process == 0:
            try:
                detach_from_worker(worker, other_end.fileno())
                _serve(other_end, program)
            finally:
                os._exit(0)
        other_end.close()
        self._close = weakref.finalize(self, end_process, process, self._connection, worker)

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


def _serve(connection: socket.socket, program: Program) -> None:
    import torch

    os.environ["ATEN_CPU_CAPABILITY"] = "default"
    configuration: str = torch.__config__.show()  # type: ignore[no-untyped-call]
    instructions = configuration.split("CPU capability usage: ")[-1]
    if not instructions.startswith(("NO AVX", "DEFAULT")):
        return
    connection.settimeout(_IDLE_SECONDS)
    connection.send(_YES)
    while request := connection.recv(_MESSAGE_BYTES):
        _write_start(program, *json.loads(request))
        connection.send(_YES)


def _write_start(program: Program, model: Dict[str, Any], traits: Dict[str, Any], seed: int, path: str) -> None:
    import torch

    from . import tensors
    from .network import Traits
    from .task_network import TaskNetwork, TaskTraits
    from .worker import create_network

    if model.get("task"):
        task = TaskNetwork(program.task(model["kind"], model["options"]), model)
        task.adopt(TaskTraits(**traits))
        parts = [task.start, task.buffers.first]
    else:
        network = create_network(program, model, seed, Traits(buffers=traits["buffers"]))
        parts = [network.start, network.buffers.first]
    tensors.write(Path(path), {"start": torch.cat(parts)})
