"""
Takes the place of two GPUs in the workers of a plug-in that imports it. Its tensors wrap host tensors, so the numbers are real. Like a
GPU, it rejects operations that mix devices. It counts what would make a GPU wait, and the memory in use.

It also follows these rules of CUDA, which were read in PyTorch's sources:
- Its generator cannot be used in a fork.
- An index out of range is a device-side assertion, which ruins the context.
- The backward pass of attention is deterministic only in the strict mode. Otherwise it warns, once per process.
- Some operators have no deterministic kernel. They fail in the strict mode, and otherwise warn.
- `module.to` keeps the Parameter objects.

It has the streams, the pinned memory and the CUDA graphs that lanes use. lazy_lanes.py makes the streams late.

A test sets `name`, `memory_limit` and `faults` in its plug-in, or the first two with the variables SECOND_DEVICE_NAME and SECOND_DEVICE_BYTES.
"""

import os
import random
import types
import warnings
import weakref
from collections import Counter

import torch
from torch.utils.backend_registration import _setup_privateuseone_for_python_backend

import starling._protocol.connection
import starling._gpu.gpu
import starling._gpu.graph_lane

name = os.environ.get("SECOND_DEVICE_NAME", "Second device")
memory_limit = int(os.environ.get("SECOND_DEVICE_BYTES", 1 << 62))
faults = set()              # "capture", "replay" and "pinning"
transferred = Counter()     # bytes, by the number of elements of the tensor
# round_trips, scalar_reads, uploads, downloads, operations, live_bytes, peak_bytes, failed_allocations, captures and replays
counts = Counter()

_LOST = "CUDA error: device-side assert triggered"
_is_lost = False
_storages = set()
_pinned = set()
_capturing = None
_OWNER = os.getpid()
_ASSERTING = ("nll_loss", "embedding", "index", "gather", "scatter")
_NOT_DETERMINISTIC = {"aten::_adaptive_avg_pool2d_backward": "adaptive_avg_pool2d_backward_cuda", "aten::histc": "_histc_cuda"}
_has_attention_warned = False
_backward_errors = []       # a list for each backward pass that is running


class Generator:
    """Stands for the CUDA generator. The device's random numbers come from the host's."""

    def manual_seed(self, seed):
        if is_in_fork():
            raise RuntimeError("CUDA error: initialization error")

    def get_state(self):
        return torch.zeros(16, dtype=torch.uint8)

    def set_state(self, state):
        self.manual_seed(0)

    def clone_state(self):
        return torch.default_generator

    def graphsafe_get_state(self):
        return None

    def graphsafe_set_state(self, state):
        pass


class Stream:
    """Work runs at once. lazy_lanes.py makes it as late as the streams allow."""

    def wait_stream(self, other):
        pass

    def synchronize(self):
        reject_in_capture()

    def record_event(self):
        return types.SimpleNamespace(query=lambda: True)


class Graph:
    """
    Stands for a CUDA graph. It records the operators of a step with their tensors, and replays them without the step's Python code. A
    capture changes no tensor, and fails if the host reads or supplies a value.
    """

    def __init__(self):
        self._calls = []

    def capture_begin(self, pool, capture_error_mode):
        global _capturing
        _capturing = self
        self._created = set()
        self._overwritten = []
        self._random_state = torch.get_rng_state()

    def capture_end(self):
        global _capturing
        _capturing = None
        for tensor, values in reversed(self._overwritten):
            tensor.copy_(values)
        torch.set_rng_state(self._random_state)
        self._overwritten = []
        if "capture" in faults:
            raise RuntimeError("CUDA error: operation failed due to a previous error during capture")
        counts["captures"] += 1

    def record(self, operation, args, kwargs, run):
        """Runs an operator on host tensors, so that the step can go on, and remembers it."""
        for tensor in list_written(operation, args, kwargs):
            if tensor.untyped_storage()._cdata not in self._created:
                self._overwritten.append((tensor, tensor.clone()))
        result = run()
        if isinstance(result, (bool, int, float)):
            reject_in_capture()
        if not operation.is_view:
            is_new = not operation._schema.is_mutable
            outputs = list_tensors(result) if is_new else []
            self._created.update(tensor.untyped_storage()._cdata for tensor in outputs)
            self._calls.append((operation, args, kwargs, outputs))
        return result

    def replay(self):
        counts["replays"] += 1
        for operation, args, kwargs, outputs in self._calls:
            for output, values in zip(outputs, list_tensors(operation(*args, **kwargs))):
                output.copy_(values)
            if "replay" in faults and kwargs.get("out") is not None:
                kwargs["out"].mul_(1.001)


class Runtime:
    def cudaHostRegister(self, address, size, flags):
        if "pinning" in faults:
            return 1
        assert address not in _pinned, "memory was unmapped while it was pinned"
        _pinned.add(address)
        return 0

    def cudaHostUnregister(self, address):
        _pinned.remove(address)


def reject_in_capture():
    if _capturing is not None:
        raise RuntimeError("CUDA error: operation not permitted when stream is capturing")


def list_tensors(value):
    if isinstance(value, torch.Tensor):
        return [value]
    return [tensor for item in value for tensor in list_tensors(item)] if isinstance(value, (list, tuple)) else []


def list_written(operation, args, kwargs):
    values = dict(zip((argument.name for argument in operation._schema.arguments), args), **kwargs)
    written = [argument.name for argument in operation._schema.arguments if argument.alias_info and argument.alias_info.is_write]
    return list_tensors([values.get(name) for name in written])


def is_in_fork():
    return os.getpid() != _OWNER


def is_strict():
    return torch.are_deterministic_algorithms_enabled() and not torch.is_deterministic_algorithms_warn_only_enabled()


def raise_error(error):
    """PyTorch aborts if a device that is written in Python raises within a backward pass, so the error waits for its end."""
    if not _backward_errors:
        raise error
    _backward_errors[-1].append(error)


def alert_if_not_deterministic(operation):
    kernel = _NOT_DETERMINISTIC.get(operation.name())
    if kernel is None or not torch.are_deterministic_algorithms_enabled():
        return
    message = f"{kernel} does not have a deterministic implementation, but you set 'torch.use_deterministic_algorithms(True)'."
    if is_strict():
        raise_error(RuntimeError(message))
    else:
        warnings.warn(message)


def disturb_attention(gradient):
    global _has_attention_warned
    if is_strict():
        return gradient
    if not _has_attention_warned:
        warnings.warn("Memory Efficient attention defaults to a non-deterministic algorithm.")
    _has_attention_warned = True
    return gradient * (1 + 1e-3 * random.SystemRandom().random())


def run_kernel(operation, args, kwargs):
    alert_if_not_deterministic(operation)
    try:
        return operation(*args, **kwargs)
    except (IndexError, RuntimeError) as error:
        is_out_of_range = "out of bounds" in str(error) or "index out of range" in str(error)
        if is_out_of_range and any(word in str(operation) for word in _ASSERTING):
            fail()
        raise


def launch(operation, args, kwargs):
    if _capturing is None:
        return run_kernel(operation, args, kwargs)
    return _capturing.record(operation, args, kwargs, lambda: run_kernel(operation, args, kwargs))


def watch_lanes(observe):
    """Calls `observe` with the number of samples before each gradient of a lane, which need not run any backward pass in Python."""
    compute = starling._gpu.graph_lane.GraphLane.compute_gradient

    def observe_and_compute(lane, x, place, rows, *others):
        observe(rows)
        return compute(lane, x, place, rows, *others)

    starling._gpu.graph_lane.GraphLane.compute_gradient = observe_and_compute


def fail():
    """Raises the error of a device-side assertion. As on a GPU, every later operation raises it too."""
    global _is_lost
    _is_lost = True
    raise RuntimeError(_LOST)


def require_context():
    if _is_lost:
        raise RuntimeError(_LOST)


def allocate(host):
    """Counts the memory of a tensor, once for all of its views."""
    storage = host.untyped_storage()
    size = storage.nbytes()
    if storage._cdata in _storages:
        return
    if counts["live_bytes"] + size > memory_limit:
        counts["failed_allocations"] += 1
        raise_error(torch.OutOfMemoryError(f"CUDA out of memory. Tried to allocate {size} bytes. GPU 0 has a capacity of {memory_limit} bytes."))
    _storages.add(storage._cdata)
    counts["live_bytes"] += size
    counts["peak_bytes"] = max(counts["peak_bytes"], counts["live_bytes"])
    weakref.finalize(storage, release, storage._cdata, size).atexit = False


def release(key, size):
    _storages.discard(key)
    counts["live_bytes"] -= size


def count_transfer(direction, host):
    reject_in_capture()
    counts[direction] += 1
    transferred[host.numel()] += host.nbytes


class OnDevice(torch.Tensor):
    __torch_function__ = torch._C._disabled_torch_function_impl

    @staticmethod
    def __new__(cls, host):
        require_context()
        allocate(host)
        wrapper = torch.Tensor._make_wrapper_subclass(
            cls, host.shape, strides=host.stride(), storage_offset=host.storage_offset(), dtype=host.dtype, device=starling._gpu.gpu.DEVICE)
        wrapper.host = host
        return wrapper

    # PyTorch's own setter would replace the wrapper's metadata and leave the host tensor.
    data = property(torch.Tensor.detach, lambda self, other: setattr(self, "host", other.host))

    @classmethod
    def __torch_dispatch__(cls, operation, types, args=(), kwargs=None):
        require_context()
        counts["operations"] += not operation.is_view
        if operation is torch.ops.aten.copy_.default:
            return copy(*args[:2])
        given = {}

        def take(tensor):
            if isinstance(tensor, OnDevice):
                given[id(tensor.host)] = tensor
                return tensor.host
            if tensor.dim():
                raise RuntimeError(f"Expected all tensors to be on the same device, but found at least two devices in {operation}")
            return tensor

        args = map_tensors(take, args)
        kwargs = map_tensors(take, kwargs) if kwargs else {}
        leaves_device = kwargs.get("device") is not None and torch.device(kwargs["device"]).type == "cpu"
        if "device" in kwargs:
            kwargs["device"] = torch.device("cpu")
        result = launch(operation, args, kwargs)
        if leaves_device:
            count_transfer("downloads", result)
            return result
        counts["scalar_reads"] += isinstance(result, (bool, int, float))
        return map_tensors(lambda t: given[id(t)] if id(t) in given and operation._schema.is_mutable else OnDevice(t), result)


def map_tensors(function, value):
    """Replaces the tensors in an operator's arguments or results. PyTorch's tree_map takes longer than most operators."""
    if isinstance(value, torch.Tensor):
        return function(value)
    if isinstance(value, (list, tuple)):
        return type(value)([map_tensors(function, item) for item in value])
    if isinstance(value, dict):
        return {key: map_tensors(function, item) for key, item in value.items()}
    return value


def unwrap(value):
    return value.host if isinstance(value, OnDevice) else value


def copy(into, source):
    require_context()
    if isinstance(into, OnDevice) != isinstance(source, OnDevice):
        count_transfer("uploads" if isinstance(into, OnDevice) else "downloads", unwrap(source))
    launch(torch.ops.aten.copy_.default, (unwrap(into), unwrap(source)), {})
    return into


def install():
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        _setup_privateuseone_for_python_backend("second")
        library = torch.library.Library("aten", "IMPL")
        for operation, create in {
            "empty.memory_format": torch.empty, "empty_strided": torch.empty_strided,
            "arange": torch.arange, "arange.start": torch.arange, "arange.start_step": torch.arange,
        }.items():
            library.impl(operation, lambda *args, create=create, dtype=None, **_: OnDevice(create(*args, dtype=dtype)), "PrivateUse1")
        library.impl("_copy_from", lambda source, into, non_blocking=False: copy(into, source), "PrivateUse1")
    starling._gpu.gpu.DEVICE = "second:0"
    open_gpu = starling._gpu.gpu.Gpu.open_gpu

    # Elsewhere, PyTorch would take the word of is_available and initialise CUDA.
    def open_second(gpu):
        real = torch.cuda.is_available, torch.cuda.get_device_name
        torch.cuda.is_available, torch.cuda.get_device_name = lambda: True, lambda index: name
        try:
            return open_gpu(gpu)
        finally:
            torch.cuda.is_available, torch.cuda.get_device_name = real

    starling._gpu.gpu.Gpu.open_gpu = open_second
    starling._gpu.gpu.count_failed_allocations = lambda device: counts["failed_allocations"]
    torch.cuda.get_device_properties = lambda index: types.SimpleNamespace(total_memory=memory_limit)
    imitate_streams_and_graphs()
    count_round_trips()
    torch.cuda.default_generators = (Generator(),)
    torch.cuda._is_in_bad_fork = is_in_fork
    torch.__future__.set_swap_module_params_on_conversion(True)
    imitate_fused_attention()
    defer_backward_errors()
    return library


def imitate_streams_and_graphs():
    cuda = torch.cuda
    cuda.Stream = cuda.default_stream = Stream
    cuda.set_stream = lambda stream: None
    cuda.synchronize = cuda.empty_cache = reject_in_capture
    cuda.cudart = Runtime
    cuda.graph_pool_handle = object
    cuda.CUDAGraph = Graph
    torch._C._cuda_clearCublasWorkspaces = lambda: None
    torch._C._cuda_endAllocateToPool = lambda device, pool: None


def imitate_fused_attention():
    attend = torch.nn.functional.scaled_dot_product_attention

    def attend_and_disturb(*args, **kwargs):
        result = attend(*args, **kwargs)
        if result.requires_grad and isinstance(result, OnDevice):
            result.register_hook(disturb_attention)
        return result

    torch.nn.functional.scaled_dot_product_attention = attend_and_disturb


def defer_backward_errors():
    run_backward = torch.autograd._engine_run_backward

    def run_and_raise(*args, **kwargs):
        _backward_errors.append([])
        try:
            result = run_backward(*args, **kwargs)
        finally:
            errors = _backward_errors.pop()
        if errors:
            raise errors[0]
        return result

    torch.autograd._engine_run_backward = run_and_raise


def count_round_trips():
    """Every line that a worker sends is an answer to the engine or a request to it."""
    write = starling._protocol.connection.Connection._write

    def write_and_count(connection, line):
        counts["round_trips"] += 1
        write(connection, line)

    starling._protocol.connection.Connection._write = write_and_count


if os.environ.get("CUDA_VISIBLE_DEVICES") in ("0", "1"):
    LIBRARY = install()
