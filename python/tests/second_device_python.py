"""Creates a Python that has the second device without a plug-in that imports it. Built-in models and `starling doctor` need that."""

import sys
from pathlib import Path

# The engine passes one of its scripts. That script's package is patched, so this also works with the engine of a wheel.
SCRIPT = """#!{python}
import os
import runpy
import sys

sys.argv = sys.argv[1:]
if os.environ.get("CUDA_VISIBLE_DEVICES") in ("0", "1"):
    sys.path[:0] = [os.path.dirname(os.path.dirname(sys.argv[0])), {tests!r}]
    import second_device
    exec({code!r})
runpy.run_path(sys.argv[0], run_name="__main__")
"""


def create_python(folder, code=""):
    """Writes an executable for STARLING_PYTHON and returns its path. Each process with a GPU first runs `code`."""
    path = Path(folder) / "python-with-second-device"
    path.write_text(SCRIPT.format(python=sys.executable, tests=str(Path(__file__).parent), code=code))
    path.chmod(0o755)
    return path
