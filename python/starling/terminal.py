"""Connects debuggers in a worker to the user's terminal. The worker's original standard input carries the engine's calls."""

from __future__ import annotations

import io
import os
import sys
from typing import Any, Optional, TextIO, cast


class _Input(io.TextIOBase):
    def __init__(self) -> None:
        self._file: Optional[TextIO] = None

    def open(self) -> TextIO:
        if self._file is None and os.environ.get("STARLING_HAS_TERMINAL") == "1":
            self._file = open("CONIN$" if os.name == "nt" else "/dev/tty", encoding="utf-8")
        if self._file is None:
            raise RuntimeError(
                "breakpoint() and input() need a terminal, but this run has none; remove the call, or run `starling` in a terminal "
                "with --set parallelism=1"
            )
        return self._file

    def readline(self, size: int = -1) -> str:  # type: ignore[override]
        return self.open().readline(size)

    def read(self, size: Optional[int] = -1) -> str:
        return self.open().read(-1 if size is None else size)


def take_over_input() -> TextIO:
    """Return the original standard input. From now on, user code reads the terminal instead, or gets an error if there is none."""
    calls = os.fdopen(os.dup(0), encoding="utf-8")
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)
    terminal = _Input()
    sys.stdin = cast(TextIO, terminal)

    def stop(*arguments: Any, **keywords: Any) -> None:
        import pdb
        terminal.open()
        pdb.Pdb(nosigint=True).set_trace(sys._getframe(1))

    if not os.environ.get("PYTHONBREAKPOINT"):
        sys.breakpointhook = stop
    return calls
