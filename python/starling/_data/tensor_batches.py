"""Reads a plain `TensorDataset`, also inside `Subset`s, with one indexing operation for each batch."""

from __future__ import annotations

import sys
from array import array
from typing import Any, List, Optional, Sequence

from .vision_batches import resolve_rows
from .vision_pipeline import inherits_reading, require, unwrap_subsets


def try_read(data: Any, rows: Sequence[int], room: Any = None) -> Optional[List[Any]]:
    """
    Return what `default_collate` makes of some rows, or None if the caller must read sample by sample.

    `room` is a tensor that becomes the first result if it has that result's shape, type and device.
    """
    try:
        data, subsets = unwrap_subsets(data)
        require(inherits_reading(data, "torch.utils.data.dataset", "TensorDataset"))
        torch = sys.modules["torch"]
        index = torch.frombuffer(array("q", resolve_rows(rows, subsets)), dtype=torch.int64)
        batch: List[Any] = []
        for tensor in vars(data)["tensors"]:
            require(type(tensor) is torch.Tensor and tensor.is_contiguous() and not tensor.requires_grad)
            if room is not None and not batch and _has_room(room, tensor, len(rows)):
                batch.append(torch.index_select(tensor, 0, index, out=room))
            else:
                batch.append(tensor.index_select(0, index))
        return batch
    except Exception:       # reading sample by sample then reports any fault
        return None


def _has_room(room: Any, tensor: Any, rows: int) -> bool:
    return bool((room.shape, room.dtype, room.device) == ((rows, *tensor.shape[1:]), tensor.dtype, tensor.device))
