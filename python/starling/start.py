"""The script with which the engine starts a worker. It checks the interpreter first, so it imports nothing but the standard library."""

import gc
import importlib
import json
import os
import re
import sys

_NAMES_CLIENT = re.compile(rb"starling\.Client\b|from starling import [^\n]*\bClient\b")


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
def _may_use_torch(path: str) -> bool:
    with open(path, "rb") as file:
        text = file.read()
    return b"torch" in text or not _NAMES_CLIENT.search(text)


def _main() -> None:
    # The engine's own copy of the package comes before an installed one. The working directory follows, as with `python -c`.
    here = os.path.dirname(os.path.realpath(__file__))
    sys.path[:] = [os.path.dirname(here), "", *(folder for folder in sys.path if os.path.realpath(folder) != here)]

    # PyTorch's import creates many objects that never die. Garbage collections that scan them take a third of a worker's start.
    gc.disable()
    fault = _fault("numpy", "NumPy")
    if fault:
        sys.stdin.readline()
        print(json.dumps(["error", f"{os.path.basename(sys.argv[1])}: {fault}"]))
        return
    torch_fault = _fault("torch", "PyTorch") if _may_use_torch(sys.argv[1]) else ""
    from starling.serving import main
    gc.freeze()
    gc.enable()
    main(sys.argv[1], torch_fault)


if __name__ == "__main__":
    _main()
