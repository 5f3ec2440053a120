"""The buffers that training changes, such as BatchNorm's statistics, as one flat vector."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Any, Callable, Dict, Iterator, List, Sequence, Tuple

import torch
from torch import Tensor, nn
from torch.nn.modules.batchnorm import _BatchNorm

from .._common.copying import copy_all
from .module_mode import set_mode
from .placement import are_equal


class Buffers:
    """
    Copies the named buffers of a module to and from a float32 vector s of shape (b). They are looked up by name each time, because a
    module may replace them. The frozen parameters in a task's `state` count as buffers.
    """

    def __init__(self, module: nn.Module, keys: Sequence[str], are_constant: bool = False) -> None:
        """With `are_constant`, the layers that own the buffers are always frozen, and s is empty."""
        parts = dict(module.named_modules())
        places = {key: (parts[key.rpartition(".")[0]], key.rpartition(".")[2]) for key in keys}
        self._module, self._are_constant = module, are_constant
        self._owners: List[nn.Module] = list(dict.fromkeys(owner for owner, _ in places.values()))
        self._places = {} if are_constant else places
        self._shapes = [tensor.shape for tensor in self.tensors.values()]
        self._sizes = [shape.numel() for shape in self._shapes]
        self.dim = sum(self._sizes)
        self.are_frozen = False
        self.first = self.read()
        # A training loop of the user's may call `train()` again.
        for owner in self._owners:
            if not isinstance(owner, torch.jit.ScriptModule):
                owner.register_forward_pre_hook(self._freeze)

    @property
    def tensors(self) -> Dict[str, Tensor]:
        """The buffers by name."""
        return dict(zip(self._places, self._look_up()))

    @contextmanager
    def cumulative(self, is_first: bool) -> Iterator[None]:
        """Make the BatchNorm statistics plain means over the batches, as `torch.optim.swa_utils.update_bn` does, from scratch if `is_first`."""
        momenta = {norm: norm.momentum for norm in self._owners if isinstance(norm, _BatchNorm)}
        try:
            for norm in momenta:
                setattr(norm, "momentum", None)
                if is_first:
                    norm.reset_running_stats()
            yield
        finally:
            for norm, momentum in momenta.items():
                norm.momentum = momentum

    def describe(self) -> List[Tuple[str, List[int], bool, bool]]:
        """Return each buffer's name, its shape, whether it holds integers, and whether it is in the state dict."""
        saved = self._module.state_dict()
        return [(key, list(tensor.shape), not tensor.is_floating_point(), key in saved) for key, tensor in self.tensors.items()]

    def train(self) -> nn.Module:
        """Put the module in training mode, except for the owners of frozen buffers, and return it."""
        set_mode(self._module, is_training=True)
        for owner in self._owners:
            self._freeze(owner, None)
        return self._module

    def read(self) -> Tensor:
        """Return a copy of s in host memory. Raises TypeError if a buffer has another shape than before."""
        return self.gather().cpu()

    def gather(self) -> Tensor:
        """Return a copy of s on the device of the buffers."""
        tensors = self._look_up()
        if not tensors:
            return torch.empty(0)
        for key, tensor, shape in zip(self._places, tensors, self._shapes):
            if tensor is None or tensor.shape != shape:
                raise _resized(self._module, key)
        with torch.no_grad():
            parts = [tensor if tensor.dim() == 1 else tensor.reshape(-1) for tensor in tensors]
            device = parts[0].device
            parts = [part if part.device == device else part.to(device) for part in parts]
            for positions in _group_other_types(parts).values():
                _convert_together(parts, positions, Tensor.float)
            return torch.cat(parts)

    def write(self, s: Tensor) -> None:
        """Set the buffers to s."""
        tensors = self._look_up()
        if not tensors:
            return
        for (owner, name), tensor in zip(self._places.values(), tensors):
            # A module that assigns to a buffer may have attached it to a graph.
            if tensor.requires_grad and not isinstance(tensor, nn.Parameter):
                owner._buffers[name] = tensor.detach()
        # One transfer to a GPU is faster than one for each buffer.
        parts = list(s.to(tensors[0].device).split_with_sizes(self._sizes))
        for dtype, positions in _group_other_types(tensors).items():
            if not dtype.is_floating_point:
                _convert_together(parts, positions, lambda values: values.round().to(dtype))
        sources = [part if len(shape) == 1 else part.view(shape) for part, shape in zip(parts, self._shapes)]
        copy_all([tensor.data for tensor in tensors], sources)

    # A module's `getattr` is slow, and is needed only for frozen parameters.
    def _look_up(self) -> List[Any]:
        return [owner._buffers[name] if name in owner._buffers else getattr(owner, name) for owner, name in self._places.values()]

    def _freeze(self, owner: nn.Module, _: Any) -> None:
        if self.are_frozen or self._are_constant:
            owner.training = False


def restore_changed(module: nn.Module, before: Dict[str, Tensor]) -> List[str]:
    """
    Undo what a trial step has done to the buffers, and return the names of all buffers of the layers in which it changed one.

    `before` has a copy of every buffer. Raises TypeError if a buffer cannot be part of s.
    """
    now, owners = dict(module.named_buffers()), set()
    for key, tensor in now.items():
        # A cache that forward creates and the state dict leaves out is not state.
        if (key in before or key in module.state_dict()) and not are_equal(tensor, before.get(key)):
            if key not in before or tensor.shape != before[key].shape:
                raise _resized(module, key)
            owners.add(key.rpartition(".")[0])
    keys = [key for key in before if key.rpartition(".")[0] in owners]
    for key in keys:
        require_float32(module, key, before[key])
        now[key].data = before[key]
    return keys


def require_float32(module: nn.Module, key: str, value: Tensor) -> None:
    """Raise TypeError if a tensor cannot be part of s."""
    if value.is_complex() or value.layout != torch.strided or not (value.is_floating_point() or value.float().to(value.dtype).equal(value)):
        raise TypeError(
            f"{type(module).__name__}: the buffer {key} belongs to a layer whose buffers change, but float32 cannot hold its values; "
            "move it to a layer of its own"
        )


def _group_other_types(tensors: Sequence[Tensor]) -> Dict[torch.dtype, List[int]]:
    groups: Dict[torch.dtype, List[int]] = {}
    for position, tensor in enumerate(tensors):
        if tensor.dtype != torch.float32:
            groups.setdefault(tensor.dtype, []).append(position)
    return groups


# A GPU then runs one kernel for all of BatchNorm's counters, and not one for each.
def _convert_together(parts: List[Tensor], positions: List[int], convert: Callable[[Tensor], Tensor]) -> None:
    chosen = [parts[position] for position in positions]
    converted = convert(torch.cat(chosen)).split_with_sizes([part.numel() for part in chosen])
    for position, part in zip(positions, converted):
        parts[position] = part


def _resized(module: nn.Module, key: str) -> TypeError:
    return TypeError(
        f"{type(module).__name__}: training creates or resizes the buffer {key}, but buffers must keep their shapes; create it in the "
        "constructor with its final shape, or make it a plain attribute"
    )
