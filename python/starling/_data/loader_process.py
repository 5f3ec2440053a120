"""A fork of the worker that reads samples. It never calls anything of the task but its datasets. Only Linux has what it needs."""

from __future__ import annotations

import mmap
import pickle
import socket
from typing import Any, List, Mapping, Optional

from .._common.forks import start_fork
from .._protocol.shared_memory import SharedFile
from .._state.dataset_watch import DatasetWatch
from .references import Reference, find_datasets
from .sample_pickle import dump_samples
from .task_data import TaskData

_MESSAGE_BYTES = 1 << 16
_WITHDRAWN_SLOTS = 512
_ENDED = "a loader process has ended"

DATASET_CHANGES = "the dataset changes during the run"


class LoaderFailure(Exception):
    """A loader has ended, is stuck, or cannot deliver exactly what the worker would read. The message is the reason."""


class UnsuitableData(LoaderFailure):
    """Loaders work, but not for this task."""


class LoaderProcess:
    """Reads chunks of samples in the order of their requests. Chunks have ascending positive numbers."""

    def __init__(self, data: TaskData, watches: Mapping[int, DatasetWatch]) -> None:
        self._withdrawn = memoryview(mmap.mmap(-1, 8 * _WITHDRAWN_SLOTS)).cast("q")
        self._connection, self.close = start_fork(self, lambda connection: self._serve(connection, data, watches))

    def try_request(self, number: int, samples: List[Reference]) -> bool:
        """Ask for a chunk. Returns False if the loader has too many requests."""
        try:
            self._connection.settimeout(0)
            self._connection.send(pickle.dumps((number, samples)))
        except BlockingIOError:
            return False
        except OSError as error:
            raise LoaderFailure(_ENDED) from error
        return True

    def withdraw(self, number: int) -> None:
        """Let the loader skip a chunk, if it has not begun to read it."""
        self._withdrawn[number % _WITHDRAWN_SLOTS] = number

    def receive(self, number: int, timeout: float) -> Optional[List[Any]]:
        """Return the samples of a chunk, or None after `timeout` seconds without an answer. Earlier chunks are discarded."""
        try:
            self._connection.settimeout(timeout)
            while True:
                message, descriptors, *_ = socket.recv_fds(self._connection, _MESSAGE_BYTES, 1)
                with open(descriptors[0], "rb") as file:
                    if int(message) == number:
                        answer = pickle.load(file)
                        break
        except (BlockingIOError, socket.timeout):
            return None
        except Exception as error:
            raise LoaderFailure(_ENDED) from error
        if isinstance(answer, LoaderFailure):
            raise answer
        return list(answer)

    def _serve(self, connection: socket.socket, data: TaskData, watches: Mapping[int, DatasetWatch]) -> None:
        failure = None
        while message := connection.recv(_MESSAGE_BYTES):
            number, samples = pickle.loads(message)
            if self._withdrawn[number % _WITHDRAWN_SLOTS] == number:
                continue
            # The worker may discard this chunk, so a failure is also the answer to all later ones.
            try:
                answer = failure or _read_chunk(data, samples, watches)
            except LoaderFailure as error:
                answer = failure = pickle.dumps(error)
            _send_file(connection, number, answer)


def explain_failure(error: Exception) -> LoaderFailure:
    """Return the failure for an error in reading or pickling samples."""
    if isinstance(error, LoaderFailure):
        return error
    if isinstance(error, pickle.PicklingError):
        return UnsuitableData(f"a sample cannot be copied between processes ({error})")
    first_line = str(error).partition("\n")[0]
    return LoaderFailure(f"a loader process has failed ({type(error).__name__}: {first_line})")


def _read_chunk(data: TaskData, samples: List[Reference], watches: Mapping[int, DatasetWatch]) -> bytes:
    try:
        dumped = dump_samples(data.samples(samples))
    except Exception as error:
        raise explain_failure(error) from None
    # What a dataset remembers from one sample to the next must stay in the worker.
    if any(watches[dataset].has_changed() for dataset in find_datasets(samples)):
        raise UnsuitableData(DATASET_CHANGES)
    return dumped


# A file in memory holds any amount, whereas a pipe would block the loader until the worker reads.
def _send_file(connection: socket.socket, number: int, content: bytes) -> None:
    file = SharedFile()
    with open(file.path, "r+b") as opened:
        file.close()
        opened.write(content)
        opened.seek(0)
        socket.send_fds(connection, [b"%d" % number], [opened.fileno()])
