"""Creates a Python that has the second device without a plug-in that imports it. Built-in models and `starling doctor` need that."""

import os
import runpy
import shlex
import sys
from pathlib import Path


def create_python(folder, code=""):
    """Writes an executable for STARLING_PYTHON and returns its path. Each process with a GPU first runs `code`."""
    path = Path(folder) / "python-with-second-device"
    # All of them start this file, so that they share the fork servers of tests/forking.
    command = shlex.join([sys.executable, __file__])
    path.write_text(f'#!/bin/sh\nexport SECOND_DEVICE_CODE={shlex.quote(code)}\nexec {command} "$@"\n')
    path.chmod(0o755)
    return path


# The engine passes one of its scripts. That script's package is patched, so this also works with the engine of a wheel.
if __name__ == "__main__":
    sys.argv = sys.argv[1:]
    if os.environ.get("CUDA_VISIBLE_DEVICES") in ("0", "1"):
        sys.path.insert(0, os.path.dirname(os.path.dirname(sys.argv[0])))
        import second_device  # noqa: F401
        exec(os.environ["SECOND_DEVICE_CODE"])
    runpy.run_path(sys.argv[0], run_name="__main__")
