"""
Decides whether a task's samples come from the cache, loader processes or the worker. Every sample has its own seed, so all give the same sample.

The worker reads whatever the loaders cannot deliver. An error in a dataset is therefore raised by the worker, in the step that needs the sample.
"""

from __future__ import annotations

import math
import pickle
import sys
import time
from typing import Any, Dict, List, Optional, Sequence, Set, Tuple

import torch

from .._protocol import notes
from .._state.dataset_watch import DatasetWatch
from .loader_process import DATASET_CHANGES, LoaderFailure, UnsuitableData, explain_failure
from .references import Reference, find_datasets
from .sample_cache import SampleCache
from .sample_pickle import dump_samples
from .sample_queue import SampleQueue
from .task_data import TaskData

# Loaders start after the worker has spent this long on samples that each took at least _SLOW_SAMPLE_SECONDS.
_START_SECONDS = 0.2
_SLOW_SAMPLE_SECONDS = 150e-6

# A loader that takes longer than this, and than a hundred times the worker's last batch, is stuck. A forked library can deadlock.
_PATIENCE_SECONDS = 10


class ReadAhead:
    """Uses up to `count` loaders. With `is_forced`, it uses them for cheap samples too."""

    def __init__(self, count: int = 0, is_forced: bool = False) -> None:
        # Loaders are forks, because they need the worker's datasets. Forks are unsafe on macOS, and Windows has none.
        self._count = count if sys.platform == "linux" else 0
        self._is_forced = is_forced
        self.is_expected = is_forced
        """Whether the user relies on loaders, and gets a note even if they merely do not suit the data."""
        # STARLING_LOADERS=0 is the user's way to say that samples depend on state that a watch cannot see.
        self.cache = SampleCache(is_enabled=count > 0 or not is_forced)
        self._note: Optional[str] = None
        self._is_announced = False
        self._queue: Optional[SampleQueue] = None
        self._datasets: Set[int] = set()
        self._watches: Dict[int, DatasetWatch] = {}
        self._slow_seconds = 0.0
        self._start_seconds = _START_SECONDS

    @property
    def is_possible(self) -> bool:
        """Whether loaders run or may start."""
        return self._count > 0

    @property
    def is_running(self) -> bool:
        """Whether loaders run. Until then, it does not matter which samples are announced."""
        return self._queue is not None

    def expect(self, samples: Sequence[Reference], is_new: bool = False) -> None:
        """Announce samples in the order in which they will be read. With `is_new`, earlier announcements are withdrawn."""
        self._is_announced = True
        if self._queue is None:
            return
        if is_new:
            self._queue.clear()
        try:
            self._queue.add([sample for sample in samples if sample.dataset in self._watches and sample not in self.cache])
        except LoaderFailure as failure:
            self._give_up(failure)

    def expect_unless_busy(self, samples: Sequence[Reference]) -> None:
        """Announce the samples of the current call, unless other announcements are open."""
        if self._queue is None or self._queue.is_empty:
            self.expect(samples)

    def read(self, data: TaskData, samples: Sequence[Reference]) -> List[Any]:
        """Return the same as `data.samples(samples)`."""
        # Several runs may share the task, and each needs the note.
        if self._note is not None:
            notes.add(self._note)
        return self.cache.read(data, samples, self._read_uncached)

    def stop(self) -> None:
        """End the loaders, and start no others."""
        self._count = 0
        self._close_queue()
        self._watches.clear()

    def _read_uncached(self, data: TaskData, samples: Sequence[Reference]) -> Tuple[List[Any], float]:
        if not self.is_possible or not self._is_announced:
            return read_timed(data, samples)
        data.verify(samples)
        datasets = find_datasets(samples)
        if self._queue is not None and datasets <= self._watches.keys():
            # Samples that need loaders are always worth caching.
            return self._take(data, samples, datasets), math.inf
        values, seconds = read_timed(data, samples)
        self._datasets |= datasets
        self._slow_seconds = self._slow_seconds + seconds if seconds >= _SLOW_SAMPLE_SECONDS * len(samples) else 0
        if self._is_forced or self._slow_seconds >= self._start_seconds:
            self._start(data, values, datasets, seconds)
        return values, seconds

    def _give_up(self, failure: LoaderFailure) -> None:
        self.stop()
        if self.is_expected or not isinstance(failure, UnsuitableData):
            self._note = f"Samples are not read ahead, because {failure}. This can slow training down, but does not change results."

    def _take(self, data: TaskData, samples: Sequence[Reference], datasets: Set[int]) -> List[Any]:
        values = []
        is_unchanged = False
        for sample in samples:
            found = self._take_one(sample)
            # The loaders have the datasets as they were at the fork. Training, or a reading by the worker, may have changed them since.
            is_unchanged = bool(found) and (is_unchanged or not self._has_changed(datasets))
            if found and not is_unchanged:
                self._give_up(UnsuitableData(DATASET_CHANGES))
            values.extend(found if is_unchanged else data.samples([sample]))
        return values

    def _take_one(self, sample: Reference) -> List[Any]:
        try:
            return [] if self._queue is None else self._queue.take(sample)
        except LoaderFailure as failure:
            self._give_up(failure)
            return []

    def _has_changed(self, datasets: Set[int]) -> bool:
        return any(self._watches[number].has_changed() for number in datasets)

    # The loaders are replaced when the worker has created further datasets, such as those of other clients.
    def _start(self, data: TaskData, values: List[Any], datasets: Set[int], seconds: float) -> None:
        start = time.perf_counter()
        self._close_queue()
        # A dataset may hold, and a sample may be, any object.
        try:
            for number in self._datasets - self._watches.keys():
                self._watches[number] = DatasetWatch(data.dataset(number))
            if self._can_start(data, values, datasets, seconds):
                sample_bytes = len(dump_samples(values[:1]))
                self._queue = SampleQueue(data, self._watches, self._count, sample_bytes, max(_PATIENCE_SECONDS, 100 * seconds))
                notes.report("loaders")
        except Exception as error:
            self._give_up(explain_failure(error))
        if self._queue is None:
            self.stop()
        self._slow_seconds = 0
        self._start_seconds = max(_START_SECONDS, 10 * (time.perf_counter() - start))

    def _can_start(self, data: TaskData, values: List[Any], datasets: Set[int], seconds: float) -> bool:
        """Return whether loaders would save time. Raises an error if they cannot be used."""
        if not data.is_repeatable:
            raise UnsuitableData("the dataset returns other samples each time")
        # OpenMP's threads do not survive a fork.
        if torch.get_num_threads() > 1:
            raise UnsuitableData("PyTorch has several threads")
        dumped = dump_samples(values)
        start = time.thread_time()
        pickle.loads(dumped)
        if self._has_changed(datasets):
            raise UnsuitableData(DATASET_CHANGES)
        return self._is_forced or time.thread_time() - start < seconds / 2

    def _close_queue(self) -> None:
        if self._queue is not None:
            self._queue.close()
        self._queue = None


def read_timed(data: TaskData, samples: Sequence[Reference]) -> Tuple[List[Any], float]:
    """Return samples and their cost in seconds. Waiting for a disk counts, but waiting for a core of a busy machine does not."""
    data.verify(samples)
    waits = _count_waits()
    start = time.perf_counter()
    cpu_start = time.thread_time()
    values = data.samples(samples)
    has_waited = waits is None or _count_waits() != waits
    return values, time.perf_counter() - start if has_waited else time.thread_time() - cpu_start


def _count_waits() -> Optional[int]:
    """Return this thread's voluntary context switches, or None if the system does not count them."""
    if sys.platform != "linux":
        return None
    import resource

    return resource.getrusage(resource.RUSAGE_THREAD).ru_nvcsw
