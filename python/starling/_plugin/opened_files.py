"""Reports the files that the user's code reads and writes, so that a study notices edited settings, data or weights."""

from __future__ import annotations

import functools
import hashlib
import os
import sys
from collections import Counter
from contextlib import suppress
from pathlib import Path
from types import FrameType, ModuleType
from typing import Any, Dict, Optional, Set, Tuple

from .._protocol import notes
from .._reflection.user_code import is_user_file
from .import_hooks import when_imported

MAX_BYTES = 4 << 20
"""The engine hashes larger files, once for all workers."""
MAX_FILES = 256
MAX_FILES_PER_LINE = 64
"""A loop over a directory of samples must leave room for the settings that are read after it."""

# OpenedFiles.cs has the same two words.
_PLUG_IN_FOLDER = "<plug-in>"
_MISSING = "missing"

_EVENTS = frozenset(["open", "os.rename", "tempfile.mkdtemp"])
_WRITING = os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_APPEND
_SYSTEM_FOLDERS = ("/proc", "/sys", "/dev", "/etc", "/usr/lib", "/usr/share", "~/.cache", "~/.triton")
_SAMPLE_METHODS = ("__getitem__", "__getitems__")
_WORKER_CODE = str(Path(__file__).parents[1] / "_")

Line = Tuple[str, int]


class OpenedFiles:
    """Create it before the plug-in is imported. `home` is the directory of the plug-in's file."""

    def __init__(self, home: Path) -> None:
        self._is_importing = True
        self._home = home
        self._working = Path.cwd()
        self._stamps: Dict[str, Any] = {}
        self._written: Set[Path] = set()
        self._has_written = False
        self._counts: Counter[Line] = Counter()
        # A project may itself be in a system directory, such as /dev/shm.
        system = {Path(os.path.expanduser(folder)) for folder in _SYSTEM_FOLDERS}
        self._ignored_folders = system - {*home.parents, *self._working.parents}

    def install(self) -> None:
        """Watch this process until it ends."""
        # Python calls this for every audit event, including each id(), so it must return quickly.
        def audit(event: str, arguments: Tuple[Any, ...]) -> None:
            if event in _EVENTS:
                given = arguments[1] if event == "os.rename" else arguments[0]
                is_writing = event == "os.rename" or (event == "open" and bool(arguments[2] & _WRITING))
                self._handle_event(event, given, is_writing, sys._getframe().f_back)

        sys.addaudithook(audit)
        when_imported("torch", self._watch_torch)
        when_imported("safetensors", lambda module: self._watch_saving(module, "serialize_file", "filename"))

    def end_import(self) -> None:
        """Call it when the plug-in has been imported. The engine then knows where a later import would look."""
        self._is_importing = False
        notes.report("search_path", *(_make_printable(os.path.abspath(folder)) for folder in sys.path))

    def _watch_torch(self, torch: ModuleType) -> None:
        self._watch_saving(torch, "save", "f")
        self._watch_saving(torch.jit, "save", "f")

    # These functions open their second argument in native code, which raises no audit event.
    def _watch_saving(self, module: ModuleType, name: str, argument: str) -> None:
        if not hasattr(module, name):
            return
        save = getattr(module, name)

        @functools.wraps(save)
        def watched_save(*arguments: Any, **keywords: Any) -> Any:
            given = arguments[1] if len(arguments) > 1 else keywords.get(argument)
            self._handle_event("open", given, True, sys._getframe().f_back)
            return save(*arguments, **keywords)

        # Pickle looks a function up in the module that defines it.
        for owner in (module, sys.modules.get(save.__module__, module)):
            setattr(owner, name, watched_save)

    def _handle_event(self, event: str, given: Any, is_writing: bool, caller: Optional[FrameType]) -> None:
        if not isinstance(given, (str, bytes, os.PathLike)):
            return
        # The files of samples are too many to list, but a repetition of the round would overwrite them too.
        is_first_write = is_writing and not self._has_written
        line = _find_user_line(caller, skips_samples=not is_first_write)
        if line is not None:
            # The user's own call reports what is wrong with a path.
            with suppress(OSError, ValueError):
                self._handle_path(event, Path(os.fsdecode(given)), is_writing, line)

    def _handle_path(self, event: str, path: Path, is_writing: bool, line: Line) -> None:
        file = _make_absolute(path)
        if file in self._written or self._is_ignored(file):
            return
        name = self._choose_name(file, path.is_absolute())
        if event == "tempfile.mkdtemp":
            self._ignored_folders.add(file)
        elif is_writing:
            self._report_write(file, name)
        elif name in self._stamps or (len(self._stamps) < MAX_FILES and self._counts[line] < MAX_FILES_PER_LINE):
            self._report_read(file, name, line)

    def _is_ignored(self, file: Path) -> bool:
        is_library = not is_user_file(str(file.parent / "_")) or "torchinductor_" in str(file)
        return is_library or not self._ignored_folders.isdisjoint(file.parents)

    # In a copy of the project, a name must mean the copy's file.
    def _choose_name(self, file: Path, is_absolute: bool) -> str:
        if not is_absolute and Path.cwd() == self._working:
            return Path(os.path.relpath(file)).as_posix()
        if self._home in file.parents:
            return f"{_PLUG_IN_FOLDER}/{file.relative_to(self._home).as_posix()}"
        if self._working in file.parents:
            return file.relative_to(self._working).as_posix()
        return file.as_posix()

    def _report_write(self, file: Path, name: str) -> None:
        if not self._has_written:
            self._has_written = True
            notes.report("has_written")
        if len(self._written) < MAX_FILES or name in self._stamps:
            self._written.add(file)
            notes.report("wrote", _make_printable(name))

    def _report_read(self, file: Path, name: str, line: Line) -> None:
        stamp = None
        if file.exists():
            status = file.stat()
            if not file.is_file():
                return
            stamp = status.st_mtime_ns, status.st_size
        if name not in self._stamps:
            self._counts[line] += 1
        elif self._stamps[name] == stamp:
            return
        self._stamps[name] = stamp
        phase = "import" if self._is_importing else "call"
        if stamp is not None and stamp[1] > MAX_BYTES:
            notes.report("read_large", _make_printable(name), _make_printable(str(file)), str(stamp[0]), phase)
        else:
            version = _MISSING if stamp is None else hashlib.sha256(file.read_bytes()).hexdigest()
            notes.report("read", _make_printable(name), version, phase)


# After a symbolic link, ".." is the parent of the link's target.
def _make_absolute(path: Path) -> Path:
    return path.parent.resolve() / path.name if ".." in path.parts else path.absolute()


# The engine cannot read a name that is not valid Unicode.
def _make_printable(name: str) -> str:
    return name.encode(errors="replace").decode()


def _find_user_line(frame: Optional[FrameType], skips_samples: bool) -> Optional[Line]:
    """Return the user's line that opens a file. It is None for what an import, a traceback or the worker opens."""
    line = None
    while frame is not None:
        file = frame.f_code.co_filename
        if file.startswith(_WORKER_CODE) or file == "<frozen importlib._bootstrap>" or file.endswith("linecache.py"):
            break
        if skips_samples and frame.f_code.co_name in _SAMPLE_METHODS and _is_called_by_worker(frame):
            return None
        if line is None and is_user_file(file):
            line = file, frame.f_lineno
        frame = frame.f_back
    return line


# The user's own call of __getitem__ may be a look-up in settings that are read on demand.
def _is_called_by_worker(frame: FrameType) -> bool:
    return frame.f_back is not None and frame.f_back.f_code.co_filename.startswith(_WORKER_CODE)
