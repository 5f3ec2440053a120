"""From version 2.1 on, PyTorch's deterministic mode fills the result of every `torch.empty` with NaN, which slows training down."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Iterator

import torch

_is_filling = getattr(torch._C, "_get_deterministic_fill_uninitialized_memory", lambda: False)
_set_filling = getattr(torch._C, "_set_deterministic_fill_uninitialized_memory", lambda _: None)


@contextmanager
def skip_filling() -> Iterator[None]:
    """Leave new tensors uninitialised within this block."""
    was_filling = _is_filling()
    _set_filling(False)
    try:
        yield
    finally:
        _set_filling(was_filling)
