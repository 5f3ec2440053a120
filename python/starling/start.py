"""The script with which the engine starts a worker. It checks the interpreter first, so it imports nothing but the standard library."""

import gc
import importlib
import json
import os
import sys


def _fault() -> str:
    python = f"{sys.executable} (Python {sys.version.split()[0]})"
    if sys.hexversion < 0x03090000:
        return f"{python} is too old. Set STARLING_PYTHON to Python 3.9 or later."
    for name, package in ("numpy", "NumPy"), ("torch", "PyTorch"):
        try:
            importlib.import_module(name)
        except (ImportError, OSError) as error:
            return (
                f"{python} cannot import {package}: {error}. Run `{sys.executable} -m pip install numpy torch`, "
                "or set STARLING_PYTHON to an interpreter that has both."
            )
    return ""


def _main() -> None:
    # The engine's own copy of the package comes before an installed one. The working directory follows, as with `python -c`.
    here = os.path.dirname(os.path.realpath(__file__))
    sys.path[:] = [os.path.dirname(here), "", *(folder for folder in sys.path if os.path.realpath(folder) != here)]

    # PyTorch's import creates many objects that never die. Garbage collections that scan them take a third of a worker's start.
    gc.disable()
    fault = _fault()
    if fault:
        sys.stdin.readline()
        print(json.dumps(["error", f"{os.path.basename(sys.argv[1])}: {fault}"]))
        return
    from starling.worker import main
    gc.freeze()
    gc.enable()
    main()


if __name__ == "__main__":
    _main()
