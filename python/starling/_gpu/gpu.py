"""The GPU of a worker, and the vectors that the engine keeps on it. The engine starts such a worker with one visible GPU."""

from __future__ import annotations

import struct
import sys
from contextlib import contextmanager, nullcontext
from typing import Any, ContextManager, Dict, Iterator, List, Optional, Tuple

import torch
from torch import Tensor

from .._protocol import notes
from .._protocol.calls import engine_call
from .._protocol.connection import Arena
from .._protocol.shared_memory import SharedFile
from . import vector_operations

DEVICE = "cuda:0"


class Gpu:
    """Executes the engine's vector operations. A vector is named by [id, offset, length]."""

    def __init__(self, arena: Arena) -> None:
        self.device: Optional[torch.device] = None
        self._arena = arena
        self.wants_benchmark = False
        """The plug-in's own `cudnn.benchmark`, which only a run with a `precision` follows."""
        self._vectors: Dict[int, Tensor] = {}
        self._has_failed_allocation = False

    @engine_call
    def open_gpu(self) -> Tuple[Optional[str], Optional[str]]:
        """Use the GPU from now on. Returns its name, or else why it cannot be used."""
        which = f"PyTorch {torch.__version__} of {sys.executable}"
        if not torch.cuda.is_available():
            if torch.version.cuda is None:
                return None, f"{which} was built without CUDA; install a CUDA build"
            return None, f"{which} finds no such GPU; check nvidia-smi and CUDA_VISIBLE_DEVICES"
        # PyTorch also lists cards for which it has no kernels.
        try:
            ones = torch.ones(2, 2).to(DEVICE)
            ones.mm(ones).sum().item()
        except RuntimeError as error:
            return None, f"{which} cannot run a kernel on it ({str(error).splitlines()[0]}); {_advise_on_kernel_error(error)}"
        self.wants_benchmark = bool(torch.backends.cudnn.benchmark)
        # Timings would choose the convolution algorithms.
        self.device, torch.backends.cudnn.benchmark = ones.device, False
        return f"{torch.cuda.get_device_name(0)}, CUDA {torch.version.cuda}", None

    @engine_call
    def transfer_area(self, numbers: int) -> str:
        """Allocate the shared memory through which vectors are uploaded and downloaded, and return its path."""
        file = SharedFile()
        self._transfer = torch.frombuffer(file.map(4 * numbers), dtype=torch.float32)
        return self._arena.offer(file)

    @engine_call
    def operations(self, queue: List[List[Any]]) -> Optional[int]:
        """Execute operations in order. Returns the bits of the last one's int64 or float64 result, if it has one."""
        result = None
        try:
            with torch.no_grad():
                for name, *arguments in queue:
                    result = self._execute(name, arguments)
        except Exception:
            # The engine must tell this from a failure of the call that follows in the same message.
            notes.report("operations_failed")
            raise
        if result is None:
            return None
        if result.dtype == torch.int64:
            return int(result.item())
        return int(struct.unpack("q", struct.pack("d", result.item()))[0])

    def watch_allocations(self) -> ContextManager[None]:
        """Report the first failed allocation. PyTorch may then keep another convolution algorithm for the rest of the process."""
        if self.device is None or self._has_failed_allocation:
            return nullcontext()
        return self._report_failed_allocation(self.device)

    @contextmanager
    def _report_failed_allocation(self, device: torch.device) -> Iterator[None]:
        try:
            yield
        finally:
            if count_failed_allocations(device) > 0:
                self._has_failed_allocation = True
                notes.report("failed_allocation")

    def view(self, name: List[int]) -> Tensor:
        """Return a vector."""
        number, offset, length = name
        return self._vectors[number].narrow(0, offset, length)

    def _execute(self, name: str, arguments: List[Any]) -> Any:
        if name == "allocate":
            self._vectors[arguments[0]] = torch.empty(arguments[1], dtype=torch.float32, device=self.device)
        elif name == "free":
            del self._vectors[arguments[0]]
        elif name == "upload":
            self.view(arguments[0]).copy_(self._transfer[:arguments[0][2]])
        elif name == "download":
            self._transfer[:arguments[0][2]].copy_(self.view(arguments[0]))
        else:
            # Real numbers are strings, because JSON has neither infinity nor −0.
            values = (self.view(value) if isinstance(value, list) else float(value) if isinstance(value, str) else value for value in arguments)
            return getattr(vector_operations, name)(*values)
        return None


def count_failed_allocations(device: torch.device) -> int:
    """Return how often this process has run out of memory on a device, also if the error was caught."""
    # `memory_stats` has the same number, but sorts all statistics first.
    return int(torch.cuda.memory_stats_as_nested_dict(device).get("num_ooms", 0)) if device.type == "cuda" else 0


def _advise_on_kernel_error(error: RuntimeError) -> str:
    # These errors of a card that is busy or full have nothing to do with the build.
    if any(words in str(error) for words in ("out of memory", "busy", "ALLOC_FAILED")):
        return "check with nvidia-smi that it is free"
    try:
        major, minor = torch.cuda.get_device_capability(0)
    except RuntimeError:
        return "check the driver with nvidia-smi"
    return (
        f"the card is sm_{major}{minor}, and this build has kernels for {', '.join(torch.cuda.get_arch_list())}. Install a build of "
        "PyTorch that supports the card, such as cu126 for Pascal and Volta"
    )
