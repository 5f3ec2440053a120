"""Memory that a worker shares with the engine, and that the GPU can copy without the host."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

import torch

from .._protocol.shared_memory import SharedFile


class PinnedMemory:
    """A file, mapped as the float32 tensor `numbers`. If the driver declines to pin it, copies stay correct, but block the host."""

    def __init__(self, file: SharedFile, length: int, device: torch.device) -> None:
        self._cuda: Any = torch.cuda
        self.numbers = torch.frombuffer(file.map(4 * length), dtype=torch.float32)
        self.is_pinned = int(self._cuda.cudart().cudaHostRegister(self.numbers.data_ptr(), 4 * length, 0)) == 0
        if not self.is_pinned:
            # The next launch would report the error again.
            with suppress(RuntimeError):
                torch.ones(1, device=device)

    def release(self) -> None:
        """Wait for all copies, and unpin the memory."""
        self._cuda.synchronize()
        if self.is_pinned:
            self._cuda.cudart().cudaHostUnregister(self.numbers.data_ptr())
