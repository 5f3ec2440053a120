"""
Trains in PyTorch's strict deterministic mode where that is possible. On CUDA, fused attention is deterministic only in that mode.

At all other times, a worker is in the mode that only warns about operators without a deterministic kernel.
"""

from __future__ import annotations

import re
from contextlib import contextmanager, nullcontext
from typing import Callable, ContextManager, Iterator, Optional, TypeVar

import torch

from .._protocol import notes

Result = TypeVar("Result")

_NO_KERNEL = re.compile(r"([^\n:]+) does not have a deterministic implementation")


class StrictMode:
    """The mode of one model. `obstacle` is an operator of the model that is known to have no deterministic kernel."""

    def __init__(self, is_wanted: bool = False, obstacle: Optional[str] = None, report: Callable[[str], None] = notes.add) -> None:
        self._report = report
        self._is_wanted = is_wanted
        self._obstacle = obstacle
        self._is_active = False

    @property
    def applies(self) -> bool:
        """Whether the next call will be strict. A plug-in that has chosen another mode keeps it."""
        return self._is_wanted and self._obstacle is None and _is_enabled() and _only_warns()

    def run(self, call: Callable[[], Result], undo: Callable[[], None] = lambda: None) -> Result:
        """Return the result of a call. If the strict mode rejects it, call `undo`, repeat the call, and stay out of that mode."""
        if self.applies:
            try:
                with self._switch(is_strict=True):
                    return call()
            except Exception as failure:
                obstacle = _find_cause(failure)
                if obstacle is None:
                    raise
            self._obstacle = obstacle
            notes.discard("logged")
            undo()
        result = call()
        # Several runs may share the model, and each needs the note.
        if self._obstacle is not None:
            self._report(
                f"PyTorch has no deterministic GPU kernel for {self._obstacle}, so this run may not be reproducible; to make it so, "
                "replace that operator or compute it on the CPU."
            )
        return result

    def paused(self) -> ContextManager[None]:
        """Leave the strict mode while the engine makes nested calls, which choose their own mode."""
        return self._switch(is_strict=False) if self._is_active else nullcontext()

    @contextmanager
    def _switch(self, is_strict: bool) -> Iterator[None]:
        self._set(is_strict)
        try:
            yield
        finally:
            self._set(not is_strict)

    # The public function would import the compiler.
    def _set(self, is_strict: bool) -> None:
        self._is_active = is_strict
        getattr(torch._C, "_set_deterministic_algorithms")(_is_enabled(), warn_only=not is_strict)


def find_obstacle(message: str) -> Optional[str]:
    """Return the operator that the strict mode would reject, if an error or a warning of PyTorch names one."""
    if found := _NO_KERNEL.search(message):
        return found[1].strip()
    if "not deterministic because it uses CuBLAS" in message:
        return "cuBLAS with this CUBLAS_WORKSPACE_CONFIG"
    # The strict mode rules out cuDNN's attention, which may be the only backend that the model allows.
    if "No available kernel" in message:
        return "the selected attention backend"
    return None


# A library may have wrapped PyTorch's error.
def _find_cause(failure: Optional[BaseException]) -> Optional[str]:
    if failure is None:
        return None
    return find_obstacle(str(failure)) or _find_cause(failure.__context__)


def _is_enabled() -> bool:
    return bool(getattr(torch, "are_deterministic_algorithms_enabled")())


def _only_warns() -> bool:
    return bool(getattr(torch, "is_deterministic_algorithms_warn_only_enabled")())
