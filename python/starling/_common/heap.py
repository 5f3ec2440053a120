"""A worker's allocator keeps freed memory for the next step (see WorkerStart.cs)."""

from __future__ import annotations

import ctypes
import gc
import sys


def release_free_memory() -> None:
    """Return the heap's free pages to the system. Small allocations soon split a freed block, so an equal array could not reuse it."""
    gc.collect()
    # Only glibc has this function.
    if sys.platform == "linux" and (trim := getattr(ctypes.CDLL(None), "malloc_trim", None)):
        trim(ctypes.c_size_t(0))
