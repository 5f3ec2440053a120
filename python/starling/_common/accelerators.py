"""Finds out whether PyTorch could use a GPU. `torch.cuda.is_available()` would initialise the driver, which forks cannot use afterwards."""

from __future__ import annotations

import functools
import os
import sys
from typing import Any

# NVIDIA's driver, which may create its device files on first use, and the devices of NVIDIA, Jetson, WSL and ROCm.
_DRIVER_PATHS = ("/proc/driver/nvidia", "/usr/bin/nvidia-modprobe", "/dev/nvidiactl", "/dev/nvmap", "/dev/dxg", "/dev/kfd")


def may_have_accelerator(torch: Any) -> bool:
    """Return False only if PyTorch can use nothing but the CPU. User code may move tensors to a GPU even in a run on the CPU."""
    custom_backend = getattr(torch._C, "_get_privateuse1_backend_name", lambda: None)()
    return custom_backend in vars(torch) or bool(torch.cuda.default_generators) or _may_have_gpu(torch)


@functools.lru_cache(maxsize=None)
def _may_have_gpu(torch: Any) -> bool:
    if any(getattr(torch._C, flag, False) for flag in ("_has_mps", "_has_xpu")) or sys.platform == "darwin":
        return True
    if not torch.backends.cuda.is_built():
        return False
    return sys.platform != "linux" or any(map(os.path.exists, _DRIVER_PATHS))
