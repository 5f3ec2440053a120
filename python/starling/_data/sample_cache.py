"""
Keeps a task's evaluation samples in the worker. Their seed is their row, so they are the same in every round, even with random transforms.

Like `read_ahead.py`, this needs a repeatable dataset that does not change, and samples that `sample_pickle.py` can copy.
"""

from __future__ import annotations

import itertools
import pickle
import time
from contextlib import suppress
from typing import Any, Callable, Dict, List, Optional, Sequence, Set, Tuple

from .._state.dataset_watch import DatasetWatch
from .references import Reference, find_datasets
from .sample_pickle import dump_samples
from .task_data import TaskData

TimedReader = Callable[[TaskData, Sequence[Reference]], Tuple[List[Any], float]]
"""Returns samples, and the seconds that a cache could save on them."""

# Nothing is evicted at this limit, because every evaluation scans all samples in the same order.
_MAX_BYTES = 1 << 28

# An upper bound for the key, the dict entry and the allocator's overhead of one sample.
_ENTRY_BYTES = 512

# Copying a sample out of the cache saves too little if reading it is faster than this.
_SLOW_SAMPLE_SECONDS = 80e-6


class _KeptDataset:
    """The pickled samples of one dataset, by row."""

    def __init__(self, dataset: Any) -> None:
        self.rows: Dict[int, bytes] = {}
        self.watch = DatasetWatch(dataset)
        self.size = self.watch.size
        start = time.thread_time()
        self.watch.has_changed()
        self.check_seconds = time.thread_time() - start


class SampleCache:
    """Hands out copies of the samples that were slow to read. A dataset that fails any check is never cached again."""

    def __init__(self, is_enabled: bool) -> None:
        self._is_enabled = is_enabled
        self._kept: Dict[int, _KeptDataset] = {}
        self._excluded: Set[int] = set()
        self._size = 0
        self._is_full = False
        # The dataset, value and hash of each sample that the last call returned without copying it.
        self._originals: List[Tuple[int, Any, Optional[int]]] = []

    def __contains__(self, sample: object) -> bool:
        if not isinstance(sample, Reference) or sample.seed != sample.row:
            return False
        return self._has_row(sample)

    def read(self, data: TaskData, samples: Sequence[Reference], read_missing: TimedReader) -> List[Any]:
        """Return the same as `data.samples(samples)`."""
        self._check_originals()
        is_evaluation = all(sample.seed == sample.row for sample in samples)
        if not self._is_enabled or not is_evaluation or len(samples) <= 2:
            values, _ = read_missing(data, samples)
            self._originals = [(sample.dataset, value, _hash_sample(value)) for sample, value in zip(samples, values) if self._has_row(sample)]
            return values
        kept = list(itertools.takewhile(self.__contains__, samples))
        values = self._read_kept(data, kept) if len(kept) > 2 else []
        if missing := samples[len(values):]:
            originals, seconds = read_missing(data, missing)
            values += originals
            self._offer_batch(data, missing, originals, seconds)
        return values

    def _has_row(self, sample: Reference) -> bool:
        return sample.dataset in self._kept and sample.row in self._kept[sample.dataset].rows

    # The first sample is read again to reveal what a watch cannot see, such as a rewritten file. The last one sets the generators' state.
    def _read_kept(self, data: TaskData, samples: Sequence[Reference]) -> List[Any]:
        [first] = data.samples(samples[:1])
        number, row, _ = samples[0]
        self._check_sample(number, first, hash(self._kept[number].rows[row]))
        self._check_datasets(samples)
        copies = self._try_copy(samples[1:-1])
        if copies is None:
            return [first, *data.samples(samples[1:])]
        return [first, *copies, *data.samples(samples[-1:])]

    def _try_copy(self, samples: Sequence[Reference]) -> Optional[List[Any]]:
        with suppress(Exception):       # the dataset has been excluded, or the user's class cannot be unpickled
            return [pickle.loads(self._kept[sample.dataset].rows[sample.row])[0] for sample in samples]
        return None

    def _offer_batch(self, data: TaskData, samples: Sequence[Reference], values: List[Any], seconds: float) -> None:
        datasets = find_datasets(samples)
        saved_seconds = seconds - _SLOW_SAMPLE_SECONDS * len(samples)
        if self._is_full or saved_seconds < 0 or not data.is_repeatable or datasets & self._excluded or datasets <= data.read_by_batch:
            return
        try:
            for number in datasets - self._kept.keys():
                self._add_dataset(number, data.dataset(number))
            if not self._is_full and saved_seconds >= 2 * sum(self._kept[number].check_seconds for number in datasets):
                self._add_samples(samples, values)
                self._check_datasets(samples)
        except Exception:       # a dataset may hold, and a sample may be, any object
            for number in datasets:
                self._exclude_dataset(number)

    def _add_dataset(self, number: int, dataset: Any) -> None:
        kept = _KeptDataset(dataset)
        if self._try_reserve(kept.size, spare=0):
            self._kept[number] = kept

    def _add_samples(self, samples: Sequence[Reference], values: List[Any]) -> None:
        original_bytes = 0
        for sample, value in zip(samples, values):
            if sample in self:
                continue
            dumped = dump_samples([value])
            size = len(dumped) + _ENTRY_BYTES
            original_bytes += size
            if not self._try_reserve(size, spare=original_bytes):
                return
            self._kept[sample.dataset].rows[sample.row] = dumped
            self._kept[sample.dataset].size += size
            self._originals.append((sample.dataset, value, hash(dumped)))

    def _try_reserve(self, size: int, spare: int) -> bool:
        self._is_full |= self._size + size + spare > _MAX_BYTES
        if not self._is_full:
            self._size += size
        return not self._is_full

    # A sample may share memory with its dataset. If `collate` changes it in place, the next reading then gives other values.
    def _check_originals(self) -> None:
        while self._originals:
            self._check_sample(*self._originals.pop())

    def _check_sample(self, number: int, value: Any, expected_hash: Optional[int]) -> None:
        if expected_hash is None or _hash_sample(value) != expected_hash:
            self._exclude_dataset(number)

    def _check_datasets(self, samples: Sequence[Reference]) -> None:
        for number in find_datasets(samples):
            if number in self._kept and self._kept[number].watch.has_changed():
                self._exclude_dataset(number)

    def _exclude_dataset(self, number: int) -> None:
        self._excluded.add(number)
        if number in self._kept:
            self._size -= self._kept.pop(number).size
            self._is_full = False


def _hash_sample(value: Any) -> Optional[int]:
    with suppress(Exception):       # a sample may be any object
        return hash(dump_samples([value]))
    return None
