"""Reads a plain `TensorDataset`, also inside `Subset`s, with one indexing operation for each batch."""

from __future__ import annotations

import sys
from contextlib import suppress
from typing import Any, List, Optional, Sequence

import numpy as np

from .vision_batches import resolve_rows
from .vision_pipeline import inherits_reading, require, unwrap_subsets


def try_read(data: Any, rows: Sequence[int], room: Any = None) -> Optional[List[Any]]:
    """
    Return what `default_collate` makes of some rows, or None if the caller must read sample by sample.

    `room` is a tensor that becomes the first result if it has that result's shape, type and device.
    """
    with suppress(Exception):
        data, subsets = unwrap_subsets(data)
        require(inherits_reading(data, "torch.utils.data.dataset", "TensorDataset"))
        torch, tensors = sys.modules["torch"], vars(data)["tensors"]
        require(all(type(tensor) is torch.Tensor and tensor.is_contiguous() and not tensor.requires_grad for tensor in tensors))
        index = torch.from_numpy(np.array(resolve_rows(rows, subsets)))
        first, *others = tensors
        fits = room is not None and (room.shape, room.dtype, room.device) == ((len(index), *first.shape[1:]), first.dtype, first.device)
        return [torch.index_select(first, 0, index, out=room if fits else None), *(other.index_select(0, index) for other in others)]
    return None
