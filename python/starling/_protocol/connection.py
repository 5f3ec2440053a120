"""
The worker's end of its connection to the engine. It reads one JSON call per line, [name, argument, …], and replies with one line. Vectors and
samples are exchanged through shared memory. The process exits when its standard input is closed.
"""

from __future__ import annotations

import json
import mmap
import os
import sys
import threading
from contextlib import nullcontext, suppress
from typing import Any, Callable, ContextManager, List, Optional, Sequence

from .._common import seeds
from . import notes, terminal
from .calls import TRAINING, bind_calls, engine_call
from .shared_core import SharedCore
from .shared_memory import SharedFile

# Unlike `json.loads`, its `raw_decode` runs no regular expressions.
_DECODER = json.JSONDecoder()


class _EngineGone(BaseException):
    """The engine has ended while this process was waiting for its reply."""


class Connection:
    """Takes over the standard streams. What user code prints then goes to the terminal."""

    def __init__(self) -> None:
        self._answers = os.fdopen(os.dup(1), "wb")
        # An algorithm may prefetch its batches on another thread.
        self._asking = threading.RLock()
        self.around_training: Callable[[], ContextManager[None]] = nullcontext
        """Returns the context in which a training call runs."""
        self.around_call: Callable[[], ContextManager[None]] = nullcontext
        """Returns the context in which each line of the engine is answered."""
        self.core = SharedCore()
        os.dup2(2, 1)
        getattr(sys.stdout, "reconfigure")(line_buffering=True)
        terminal.share_output()
        self._calls = terminal.take_over_input(lambda is_reading: self._say(["reading", is_reading]))

    def serve(self, handlers: Sequence[object], explain: Callable[[BaseException], str]) -> None:
        """Answer each call with the declared method of the same name, until the engine ends."""
        self._methods = bind_calls([self, *handlers])
        self._explain = explain
        with suppress(_EngineGone, BrokenPipeError):
            for line in iter(self._read_line, ""):
                self._answer(line)

    def dispatch(self, name: str, arguments: Sequence[Any]) -> Any:
        """Return the answer to a call."""
        with self.around_training() if name in TRAINING else nullcontext():
            return self._methods[name](*arguments)

    @engine_call
    def sequence(self, *calls: Sequence[Any]) -> Any:
        """Make several calls in one round trip, and return the answer of the last one."""
        answer = None
        for name, *arguments in calls:
            answer = self.dispatch(name, arguments)
        return answer

    def reject(self, reason: str) -> None:
        """Answer the first call with an error."""
        self._calls.readline()
        self._say(["error", reason])

    def ask(self, *request: Any) -> None:
        """Send a request during one of the engine's calls, and wait for an empty line. Until then, the engine may make nested calls."""
        with self._asking:
            self._send_request(request)
            line = self._read_line()
            if line.strip():
                with seeds.preserved():
                    while line.strip():
                        self._answer(line)
                        line = self._read_line()
        if not line:
            raise _EngineGone

    def _read_line(self) -> str:
        try:
            return self._calls.readline()
        finally:
            self.core.release()

    def _answer(self, line: str) -> None:
        name, *arguments = _DECODER.raw_decode(line)[0]
        try:
            with self.around_call():
                answer = self.dispatch(name, arguments)
            self._send_answer(answer, notes.take())
        except (Exception, SystemExit) as failure:
            self._say(["error", self._explain(failure), notes.take(), type(failure).__name__])

    # A gradient is requested in every step, and with a small model, json.dumps would be a noticeable part of it.
    def _send_request(self, request: Sequence[Any]) -> None:
        if request[0] == "gradient":
            self._write(b'["gradient",%d,%s]\n' % (request[1], b"true" if request[2] else b"false"))
        else:
            self._say(request)

    # The same holds for the answer to the engine's call for a gradient.
    def _send_answer(self, answer: Any, findings: List[List[str]]) -> None:
        core = self.core.hold_if_wanted()
        if type(answer) is int and not findings:
            self._write(b'["ok", %d, [], %d]\n' % (answer, core))
        else:
            self._say(["ok", answer, findings, core])

    def _say(self, line: Any) -> None:
        self._write(json.dumps(line).encode() + b"\n")

    def _write(self, line: bytes) -> None:
        self._answers.write(line)
        self._answers.flush()


class Arena:
    """The shared memory of the calls. It holds the model's parameters, its gradient, its changing buffers, and then samples."""

    memory: mmap.mmap

    def __init__(self) -> None:
        self.vectors, self.size = 2, 0
        self.is_checked = False
        """Whether the current call is checked for hidden state. It must then keep its parameters, which the check compares."""
        self.on_resize: Callable[[], None] = lambda: None
        self._file: Optional[SharedFile] = None

    @engine_call
    def arena(self, numbers: int, vectors: int) -> str:
        """Allocate room for so many 4-byte numbers, and return its path."""
        file = SharedFile()
        self.memory, self.vectors, self.size = file.map(4 * numbers), vectors, numbers
        path = self.offer(file)
        self.on_resize()
        return path

    def offer(self, file: SharedFile) -> str:
        """Return the path of a file, which the engine opens before it calls `close`."""
        self._file = file
        return file.path

    @engine_call
    def close(self) -> None:
        """Remove the file that was last offered."""
        if self._file is not None:
            self._file.close()
        self._file = None
