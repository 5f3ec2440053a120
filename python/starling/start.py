"""The script with which the engine starts a worker. It checks the interpreter first, so it imports nothing but the standard library."""

import base64
import gc
import importlib
import json
import os
import re
import signal
import sys
import threading
import time
from importlib import machinery
from pathlib import Path
from types import CodeType
from typing import Any, Optional

_NAMES_CLIENT = re.compile(rb"starling\.Client\b|from starling import [^\n]*\bClient\b")

# After SIGTERM, a worker lives at most this long, so that a stuck one cannot keep the engine from stopping.
_STOP_SECONDS = 60


class _CachingLoader(machinery.SourceFileLoader):
    """Writes bytecode, which a worker otherwise does not."""

    def get_code(self, fullname: str) -> Optional[CodeType]:
        sys.dont_write_bytecode = False
        try:
            return super().get_code(fullname)
        finally:
            sys.dont_write_bytecode = True


def _cache_library_bytecode(package: str) -> None:
    """Some installers, such as uv, compile nothing. The user's own directories stay clean."""
    libraries = {Path(package), Path(os.__file__).parent}
    create_finder = machinery.FileFinder.path_hook(
        (machinery.ExtensionFileLoader, machinery.EXTENSION_SUFFIXES),
        (_CachingLoader, machinery.SOURCE_SUFFIXES),
        (machinery.SourcelessFileLoader, machinery.BYTECODE_SUFFIXES))

    # This repeats the rule of `is_user_file`, because importing the package would import NumPy first.
    def find_in_library(folder: str) -> Any:
        path = Path(folder)
        if libraries.isdisjoint([path, *path.parents]) and {"site-packages", "dist-packages"}.isdisjoint(path.parts):
            raise ImportError
        return create_finder(folder)

    # Hooks that libraries have put before Python's own one keep their precedence.
    position = next((i for i, hook in enumerate(sys.path_hooks) if "FileFinder" in repr(hook)), 0)
    sys.path_hooks.insert(position, find_in_library)
    sys.path_importer_cache.clear()


def _fault(name: str, package: str) -> str:
    python = f"{sys.executable} (Python {sys.version.split()[0]})"
    if sys.hexversion < 0x03090000:
        return f"{python} is too old. Set STARLING_PYTHON to Python 3.9 or later."
    try:
        importlib.import_module(name)
    except (ImportError, OSError) as error:
        return (
            f"{python} cannot import {package}: {error}. Run `{sys.executable} -m pip install numpy torch`, "
            "or set STARLING_PYTHON to an interpreter that has both."
        )
    return ""


# Only the workers of a starling.Client do without PyTorch.
def _may_use_torch(text: bytes) -> bool:
    return b"torch" in text or not _NAMES_CLIENT.search(text)


def _leave_sigterm_to_engine() -> None:
    """A supervisor may signal all processes at once, but the engine needs its workers until it has stopped."""
    parent = os.getppid()

    def exit_after_parent() -> None:
        deadline = time.monotonic() + _STOP_SECONDS
        while os.getppid() == parent and time.monotonic() < deadline:
            time.sleep(0.2)
        os._exit(128 + signal.SIGTERM)

    def unblock() -> None:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])

    def restore_default() -> None:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        unblock()

    # Child processes would inherit SIG_IGN, but multiprocessing ends them with SIGTERM.
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=exit_after_parent, daemon=True).start())
    # A closed terminal also signals all processes. Under nohup, the signal stays ignored.
    if hasattr(signal, "SIGHUP") and signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:
        signal.signal(signal.SIGHUP, signal.getsignal(signal.SIGTERM))
    if hasattr(os, "register_at_fork"):
        os.register_at_fork(
            before=lambda: signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM]), after_in_parent=unblock, after_in_child=restore_default)


# A buffered read would also consume the first call.
def _read_input(count: int) -> bytes:
    data = bytearray()
    while len(data) < count:
        part = os.read(0, count - len(data))
        if not part:
            sys.exit()
        data += part
    return bytes(data)


def _main() -> None:
    # Ctrl-C is for the engine, also while PyTorch is being imported.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    _leave_sigterm_to_engine()
    preamble = json.loads(_read_input(int(_read_input(10))))
    files = {name: base64.b64decode(content) for name, content in preamble["files"].items()}
    name = os.path.basename(sys.argv[1])
    if name not in files:
        with open(sys.argv[1], "rb") as file:
            files[name] = file.read()

    # The engine's own copy of the package comes before an installed one. The working directory follows, as with `python -c`, except
    # for submitted code, which must not import the server's version of a module that it lacks.
    here = os.path.dirname(os.path.realpath(__file__))
    working = [] if preamble["is_submitted"] else [""]
    sys.path[:] = [os.path.dirname(here), *working, *(folder for folder in sys.path if os.path.realpath(folder) != here)]
    if preamble["caches_bytecode"]:
        _cache_library_bytecode(here)

    # PyTorch's import creates many objects that never die. Garbage collections that scan them take a third of a worker's start.
    gc.disable()
    fault = _fault("numpy", "NumPy")
    if fault:
        sys.stdin.readline()
        print(json.dumps(["error", f"{name}: {fault}"]))
        return
    torch_fault = _fault("torch", "PyTorch") if _may_use_torch(files[name]) else ""
    from starling._main.worker_main import main
    gc.freeze()
    gc.enable()
    main(sys.argv[1], files, torch_fault, preamble["has_gpu"])


if __name__ == "__main__":
    _main()
