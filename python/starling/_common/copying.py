"""Copies many tensors at once. A GPU then runs a few kernels, and not one for each tensor."""

from __future__ import annotations

from typing import Any, Dict, List, Sequence, Tuple

import torch
from torch import Tensor


def copy_all(targets: Sequence[Tensor], sources: Sequence[Tensor]) -> None:
    """Copy each source to its target, which has the same shape."""
    # PyTorch has had this operation since 2.1. Some versions mishandle lists of mixed types, so each call gets one type.
    copy_group = getattr(torch, "_foreach_copy_", None)
    groups: Dict[Any, Tuple[List[Tensor], List[Tensor]]] = {}
    for target, source in zip(targets, sources):
        if getattr(target, "is_cpu") or copy_group is None or target.dtype != source.dtype or target.device != source.device:
            target.copy_(source)
            continue
        group = groups.setdefault((target.dtype, target.device), ([], []))
        group[0].append(target)
        group[1].append(source)
    if copy_group is not None:
        for group in groups.values():
            copy_group(*group)


def upload(tensor: Tensor, device: torch.device) -> Tensor:
    """Return a tensor on a device. A copy from pinned memory to a CUDA device does not wait for the kernels before it."""
    is_plain = type(tensor) is Tensor and tensor.layout == torch.strided and not tensor.is_quantized and not tensor.requires_grad
    if device.type != "cuda" or tensor.device.type != "cpu" or not is_plain:
        return tensor.to(device)
    # `empty_like` chooses the same strides as `to`. Unlike `pin_memory`, it also accepts a tensor whose elements overlap.
    pinned = torch.empty_like(tensor, pin_memory=True)
    return pinned.copy_(tensor).to(device, non_blocking=True)
