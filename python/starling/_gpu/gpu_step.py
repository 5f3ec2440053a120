"""Computes a gradient between two of the engine's vectors on the GPU, without waiting for the GPU."""

from __future__ import annotations

import math
from typing import Any, Callable, Dict, Union

from torch import Tensor

from .._model.network import Network
from .._model.placement import Constants
from .._model.trained_parameters import CopiedParameters
from .._task.task_network import TaskNetwork
from .gpu import Gpu

# The places in a client's flags, which GpuChecks.cs reads when the client has finished.
_LOSS_FLAG = 0
_BUFFER_FLAG = 1


def compute_on_gpu(network: Union[Network, TaskNetwork], gpu: Gpu, call: Dict[str, Any], compute: Callable[[], Tensor]) -> bool:
    """
    Run `compute`, which stores a gradient and returns the loss, and return whether the loss is finite.

    `call` names the vectors `x` and `into`, which end with the changing buffers. If it also names `flags`, a loss that is not finite and a
    constant buffer that has changed are recorded there instead.
    """
    x = gpu.view(call["x"])
    into = gpu.view(call["into"])
    if call["flags"] is None:
        return math.isfinite(_compute_between(network, x, into, compute))
    flags = gpu.view(call["flags"])
    constants = get_constants(network)
    constants.flag = flags[_BUFFER_FLAG]
    try:
        loss = _compute_between(network, x, into, compute)
    finally:
        constants.flag = None
    first_failure = flags[_LOSS_FLAG]
    # This takes two operators, and `~loss.isfinite()` takes five.
    has_failed = (loss - loss) != 0
    first_failure.add_((first_failure == 0) & has_failed.to(flags.device), alpha=call["step"] + 1)
    return True


def get_constants(network: Union[Network, TaskNetwork]) -> Constants:
    """Return the constant buffers of a model on a GPU."""
    if isinstance(network, TaskNetwork):
        return network.constants
    assert isinstance(network.memory, CopiedParameters)
    return network.memory.constants


def _compute_between(network: Union[Network, TaskNetwork], x: Tensor, into: Tensor, compute: Callable[[], Tensor]) -> Tensor:
    memory = network.memory
    own_vectors = memory.flat, memory.grad
    memory.place(x[:network.dim], into[:network.dim])
    try:
        # A task sets its parameters itself.
        if isinstance(memory, CopiedParameters):
            memory.push()
        if network.buffers.dim:
            network.buffers.write(x[network.dim:])
        loss = compute()
        if network.buffers.dim:
            into[network.dim:].copy_(network.buffers.gather())
        return loss
    finally:
        memory.place(*own_vectors)
