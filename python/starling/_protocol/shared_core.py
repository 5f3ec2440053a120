"""Keeps a worker on its core between two local steps, so that the engine's thread can run there too. SharedCore.cs gives the reason."""

from __future__ import annotations

import ctypes
import os
import sys
from contextlib import suppress
from typing import Optional, Set

NO_CORE = -1

_STEPS_PER_LOAD_CHECK = 32
# A single check may count the engine's thread, which the worker has displaced just before it would wait.
_BUSY_CHECKS = 4

_find_core = getattr(ctypes.CDLL(None), "sched_getcpu", None) if sys.platform == "linux" else None


class SharedCore:
    """The affinity lasts only while the worker waits. User code, and the threads and processes that it starts, never have it."""

    def __init__(self) -> None:
        self.is_wanted = False
        """Whether the current call is a step on the CPU."""
        self._allowed: Optional[Set[int]] = None
        self._steps = 0
        self._busy_checks = _BUSY_CHECKS

    def hold_if_wanted(self) -> int:
        """Bind the calling thread to its current core, and return that core or NO_CORE."""
        is_wanted, self.is_wanted = self.is_wanted, False
        if not is_wanted or _find_core is None:
            return NO_CORE
        try:
            return self._hold(_find_core()) if self._is_useful() else NO_CORE
        except OSError:         # a sandbox may forbid it
            return NO_CORE

    def release(self) -> None:
        """Give the thread its cores back. That fails only if its container now has other cores, which the thread then has."""
        allowed, self._allowed = self._allowed, None
        if allowed is not None:
            with suppress(OSError):
                os.sched_setaffinity(0, allowed)

    # If all cores are busy, Linux keeps both sides on one core by itself.
    def _is_useful(self) -> bool:
        self._steps += 1
        if self._steps % _STEPS_PER_LOAD_CHECK == 0:
            has_idle_core = _count_running_threads() < (os.cpu_count() or 1)
            self._busy_checks = 0 if has_idle_core else self._busy_checks + 1
        return self._busy_checks < _BUSY_CHECKS

    def _hold(self, core: int) -> int:
        allowed = os.sched_getaffinity(0)
        if core not in allowed or len(allowed) == 1:
            return NO_CORE
        os.sched_setaffinity(0, (core,))
        self._allowed = allowed
        return core


def _count_running_threads() -> int:
    with open("/proc/loadavg", "rb") as file:
        return int(file.read().split()[3].partition(b"/")[0])
