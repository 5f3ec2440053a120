"""Anonymous in-memory files, through which a worker shares tensors and samples with the engine."""

import ctypes
import os

_CLOSE_ON_EXEC = 1      # MFD_CLOEXEC


def create(name: str, size: int = 0) -> int:
    """Creates an in-memory file of `size` bytes and returns its descriptor. Raises OSError if the system does not allow it."""
    # A Python that was built for an old glibc, such as conda's, has no os.memfd_create, although the C library that it runs on does.
    libc = ctypes.CDLL(None, use_errno=True)
    if not hasattr(libc, "memfd_create"):
        raise OSError("cannot create shared memory: the C library has no memfd_create. Use a system with glibc 2.27 or later.")
    descriptor: int = libc.memfd_create(name.encode(), _CLOSE_ON_EXEC)
    if descriptor < 0:
        raise _failure(ctypes.get_errno())
    try:
        os.ftruncate(descriptor, size)
    except OSError as error:
        os.close(descriptor)
        raise _failure(error.errno or 0) from error
    return descriptor


def _failure(number: int) -> OSError:
    return OSError(f"cannot create shared memory: {os.strerror(number)}. Check the limits of this process (ulimit -a) or container.")
