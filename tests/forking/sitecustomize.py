"""Starts Python workers and the Python client as forks of a process that has imported PyTorch. The import takes longer than most tests.

tests/run.sh puts this directory on PYTHONPATH and names a directory for sockets in STARLING_TEST_FORKS. The process that was started
hands its standard streams, arguments, environment and working directory to a fork server, and exits as the fork does. The fork returns from
this module, so the interpreter runs its script as usual. A test that needs an ordinary process removes either variable.
"""

import gc
import os
import sys

WORKER, CLIENT = "starling/start.py", "python/join.py"
# python/tests/second_device_python.py runs the script that it is given.
COMMAND = sys.argv[1:] if sys.argv[0].endswith("second_device_python.py") else sys.argv
SCRIPT = "/".join(os.path.abspath(COMMAND[0]).split("/")[-2:]) if COMMAND[0].endswith(".py") else ""
PACKAGE_ROOT = os.path.dirname(os.path.dirname(os.path.realpath(COMMAND[0]))) if SCRIPT == WORKER else ""
IDLE_SECONDS = 300
# Variables that the interpreter and the libraries read only when they start.
READ_AT_START = "PYTHON", "MALLOC_", "GLIBC_", "OMP_", "OPENBLAS_", "MKL_", "TORCH", "ATEN_", "CUDA_", "LD_"
# PyTorch sets this one itself.
IGNORED = "TORCHINDUCTOR_CACHE_DIR"


def address(folder):
    """Returns the socket of the server for processes like this one. They share a server only if a fork cannot tell the difference."""
    import zlib

    variables = sorted(item for item in os.environ.items() if item[0].startswith(READ_AT_START) and item[0] != IGNORED)
    # Only the client uses the network.
    namespaces = [os.readlink(f"/proc/self/ns/{kind}") for kind in (["user", "net"] if SCRIPT == CLIENT else ["user"])]
    identity = sys.executable, os.path.abspath(sys.argv[0]), PACKAGE_ROOT, variables, namespaces, os.nice(0)
    return f"{folder}/{zlib.crc32(repr(identity).encode()):x}"


def start(path, modules):
    """Returns only in the fork, which has imported the modules."""
    import fcntl
    import marshal
    import socket

    connection = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    # A server takes the same lock before it ends, so it never leaves a connection unanswered.
    with open(f"{path}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if connection.connect_ex(path) != 0:
            with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as listener:
                if os.path.exists(path):
                    os.remove(path)
                listener.bind(path)
                listener.listen()
                if detach():
                    lock.close()
                    connection.close()
                    return take_over(serve(listener, path))
            connection.connect(path)
    socket.send_fds(connection, [marshal.dumps((sys.argv, dict(os.environ), os.getcwd(), modules))], [0, 1, 2])
    os.closerange(0, 2)
    code = int(connection.recv(16) or sys.exit(f"{__file__}: the fork server has ended."))
    if code < 0:
        os.kill(os.getpid(), -code)
    os._exit(code)


def detach():
    """Creates a daemon, which survives when the engine kills a worker's process tree. Returns whether this process is the daemon."""
    if child := os.fork():
        os.waitpid(child, 0)
        return False
    os.setsid()
    if os.fork():
        os._exit(0)
    os.chdir("/")
    with open(os.devnull, "r+b") as nothing:
        for stream in range(3):
            os.dup2(nothing.fileno(), stream)
    return True


def serve(listener, path):
    """Forks for each connection, and returns the request in the fork. Ends when it is idle or its socket has been removed."""
    import fcntl
    import select
    import signal
    import time
    from contextlib import suppress

    # Importing PyTorch's compiler would otherwise leave a directory in the TMPDIR of the test that has started this server.
    os.environ.setdefault(IGNORED, os.path.dirname(path))
    skip_teardown()
    forks, used = {}, time.monotonic()
    while os.path.exists(path):
        # A fork closes its end of a pipe when it exits. A connection becomes readable when the process at its other end is killed.
        ready = select.select([listener, *forks, *(connection for _, connection in forks.values())], [], [], 1)[0]
        for ended, (fork, connection) in list(forks.items()):
            if connection in ready:
                os.kill(fork, signal.SIGKILL)
            if connection in ready or ended in ready:
                with connection, suppress(OSError):
                    connection.send(b"%d" % os.waitstatus_to_exitcode(os.waitpid(fork, 0)[1]))
                os.close(ended)
                del forks[ended]
        if listener in ready:
            if request := accept(listener, forks):
                return request
        if forks:
            used = time.monotonic()
        elif time.monotonic() - used > IDLE_SECONDS:
            with suppress(OSError), open(f"{path}.lock") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                if not select.select([listener], [], [], 0)[0]:
                    os.remove(path)
    for fork, _ in forks.values():
        os.kill(fork, signal.SIGKILL)
    os._exit(0)


def skip_teardown():
    """Lets forks end after the other exit handlers. Freeing PyTorch would copy most of its pages, and take longer than a typical worker lives."""
    import atexit

    # A worker returns. The client passes its exit code to sys.exit in its last line.
    codes = [0] if SCRIPT == WORKER else []

    def remember(code=None):
        if sys._getframe(1).f_back is None and isinstance(code, int):
            codes.append(code)
        raise SystemExit(code)

    @atexit.register
    def end():
        if codes and not hasattr(sys, "last_value"):
            sys.stdout.flush()
            sys.stderr.flush()
            os._exit(codes[-1])

    if SCRIPT == CLIENT:
        sys.exit = remember


def preload(modules):
    from contextlib import suppress

    gc.disable()
    # The script reports a failed import.
    with suppress(ImportError, OSError):
        for name in modules:
            __import__(name)
    if SCRIPT == WORKER:
        preload_worker()
    gc.freeze()
    gc.enable()


def preload_worker():
    """Imports the part of the engine's package that start.py imports before the plug-in."""
    from contextlib import suppress

    sys.path.insert(0, PACKAGE_ROOT)
    with suppress(Exception):
        __import__("starling._main.worker_main")
    sys.path.remove(PACKAGE_ROOT)


def accept(listener, forks):
    """Forks for the next connection. Returns its message and streams in the fork, and None in the server."""
    import marshal
    import socket

    connection = listener.accept()[0]
    message, streams, *_ = socket.recv_fds(connection, 1 << 20, 3)
    if not message:
        return connection.close()
    *message, modules = marshal.loads(message)
    preload(modules)
    ended, alive = os.pipe()
    if fork := os.fork():
        forks[ended] = fork, connection
        for descriptor in alive, *streams:
            os.close(descriptor)
        return None
    for descriptor, (_, other) in {**forks, ended: (0, connection)}.items():
        os.close(descriptor)
        other.close()
    return message, streams


def take_over(request):
    import tempfile

    message, streams = request
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    sys.argv[:], environment, directory = message
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(directory)
    tempfile.tempdir = None
    # Forks with equal random states would hide a missing seed.
    if "torch" in sys.modules:
        sys.modules["torch"].default_generator.seed()
    if "numpy.random" in sys.modules:
        sys.modules["numpy.random"].seed()


def shared_modules():
    """Returns what the fork server imports for this process, or nothing if the process must start as usual."""
    # torch.optim and torchvision import the compiler of PyTorch 2, which takes as long as importing PyTorch.
    with_compiler = ["torch", "torch._dynamo"]
    if SCRIPT != WORKER:
        return with_compiler if SCRIPT == CLIENT else []
    with open(COMMAND[1], "rb") as file:
        plug_in = file.read()
    # A starling.Client must work without PyTorch. Forks share the seed of string hashes, which is right only if the engine has fixed it.
    if (b"Client" in plug_in and b"torch" not in plug_in) or os.environ.get("PYTHONHASHSEED") != "0":
        return []
    # PyTorch imports both when it first computes with the second device of python/tests.
    if os.environ.get("CUDA_VISIBLE_DEVICES") in ("0", "1"):
        return [*with_compiler, "torch.distributed.tensor"]
    return with_compiler if b"optim." in plug_in or b"torchvision" in plug_in else ["torch"]


# Garbage collections take a fifth of the time of importing PyTorch. Workers keep their own settings, because tests measure their memory.
if os.environ.get("STARLING_TEST_FORKS") and SCRIPT != WORKER:
    gc.set_threshold(100_000)
if os.environ.get("STARLING_TEST_FORKS") and (MODULES := shared_modules()):
    start(address(os.environ["STARLING_TEST_FORKS"]), MODULES)
