"""The script that `starling doctor` runs. It prints one JSON object, and imports PyTorch late, because that may be missing."""

import json
import os
import runpy
import sys
from typing import Any, Dict, Optional

_FOLDER = os.path.dirname(os.path.realpath(__file__))


def describe() -> Dict[str, Optional[str]]:
    """Return the versions of Python and PyTorch, or why workers cannot use them."""
    # Importing the package would fail without NumPy.
    find_fault = runpy.run_path(os.path.join(_FOLDER, "start.py"))["_fault"]
    python = f"{sys.version.split()[0]} ({sys.executable})"
    fault = find_fault("numpy", "NumPy") or find_fault("torch", "PyTorch")
    if fault:
        return {"python": python, "fault": fault}
    return {"python": python, "fault": None, "pytorch": _describe_pytorch()}


def _describe_pytorch() -> str:
    import numpy
    import torch

    versions = f"{torch.__version__}, NumPy {numpy.__version__}"
    if torch.version.cuda is None:
        return f"{versions}, without CUDA"
    try:
        cudnn = f"cuDNN {torch.backends.cudnn.version()}"
    except RuntimeError as error:
        cudnn = f"cuDNN does not load ({str(error).splitlines()[0]})"
    return f"{versions}, CUDA {torch.version.cuda}, {cudnn}, GPUs found: {torch.cuda.device_count()}"


def _main() -> None:
    # As in a worker, the engine's copy of the package comes first, and its modules do not hide others.
    sys.path[:] = [os.path.dirname(_FOLDER), *(folder for folder in sys.path if os.path.realpath(folder) != _FOLDER)]
    answer: Dict[str, Any]
    if sys.argv[1] == "describe":
        answer = describe()
    else:
        from starling._gpu.doctor_timing import Sizes, time_bare_loops

        numbers = [int(argument) for argument in sys.argv[2:]]
        answer = time_bare_loops(full=Sizes(*numbers[:3]), reduced=Sizes(*numbers[3:]))
    print("\n" + json.dumps(answer))


if __name__ == "__main__":
    _main()
