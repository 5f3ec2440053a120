"""The tensors of one call of an algorithm's method, as HostFrame.cs and GpuFrame.cs arrange them."""

from __future__ import annotations

from typing import Any, Callable, Dict, List, Optional

from torch import Tensor

from .._gpu.gpu import Gpu
from .._protocol.areas import Area, Cursor

_DEVICE_REMEDY = (
    "With device_tensors, the algorithm's tensors are on the GPU. Create your own with device=x.device, and call .cpu() before .numpy().")


class CallFrame:
    """The method runs in a `with` block of its frame."""

    request: Tensor
    reply: Tensor
    buffers: Tensor
    results: Dict[str, Tensor]

    def __enter__(self) -> CallFrame:
        return self

    def __exit__(self, kind: Any, failure: Optional[BaseException], traceback: Any) -> None:
        pass

    def _take_arguments(self, shapes: Dict[str, Any], take: Callable[[List[int]], Tensor]) -> None:
        def take_if_sent(shape: List[int]) -> Any:
            return None if shape == [0] else take(shape)

        self.positional = [take_if_sent(shape) for _, shape in shapes["positional"]]
        self.keywords = {name: take_if_sent(shape) for name, shape in shapes["keywords"]}


class HostFrame(CallFrame):
    """Its tensors are in shared memory, so calls with the same `key` can reuse it."""

    def __init__(self, area: Area, dim: int, shapes: Dict[str, Any]) -> None:
        self.key = (area, dim, shapes)
        cursor = Cursor(area)
        self.request = cursor.take([dim])
        self.reply = cursor.take([dim])
        cursor.position = self.create_arguments()
        self.results = {}
        self.result_places: List[slice] = []
        for name, shape in shapes["results"]:
            start = cursor.position
            self.results[name] = cursor.take(shape)
            self.result_places.append(slice(start, cursor.position))
        self.buffers = cursor.take([shapes["buffers"]])

    def create_arguments(self) -> int:
        """Create the tensors for user code, which may reshape them or set `requires_grad`. Returns the position after them."""
        area, dim, shapes = self.key
        cursor = Cursor(area)
        cursor.position = 2 * dim
        self._take_arguments(shapes, cursor.take)
        return cursor.position


class GpuFrame(CallFrame):
    """Its tensors are on the GPU, except for the buffers. The engine frees them after the call."""

    def __init__(self, area: Area, gpu: Gpu, dim: int, shapes: Dict[str, Any]) -> None:
        names = iter(shapes["on_gpu"])

        def take(shape: List[int]) -> Tensor:
            return gpu.view(next(names)).view(shape).detach()

        self.request = take([dim])
        self.reply = take([dim])
        self._take_arguments(shapes, take)
        self.results = {name: take(shape) for name, shape in shapes["results"]}
        self.buffers = Cursor(area).take([shapes["buffers"]])

    # PyTorch has no exception type for these errors.
    def __exit__(self, kind: Any, failure: Optional[BaseException], traceback: Any) -> None:
        if failure is not None and any(words in str(failure) for words in ("same device", "device type tensor to numpy")):
            vars(failure).setdefault("starling_remedy", _DEVICE_REMEDY)
