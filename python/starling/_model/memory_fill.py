"""From version 2.1 on, PyTorch's deterministic mode fills the result of every `torch.empty` with NaN, which slows training down."""

from __future__ import annotations

from typing import ContextManager

import torch

_is_filling = getattr(torch._C, "_get_deterministic_fill_uninitialized_memory", lambda: False)
_set_filling = getattr(torch._C, "_set_deterministic_fill_uninitialized_memory", lambda _: None)


class SkipFilling(ContextManager[None]):
    """Leaves new tensors uninitialised within a block. Every step enters one, and a class is faster than `contextmanager`."""

    def __enter__(self) -> None:
        self._was_filling = _is_filling()
        _set_filling(False)

    def __exit__(self, *failure: object) -> None:
        _set_filling(self._was_filling)
