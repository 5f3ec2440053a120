"""The loader that a task's `fit` and `evaluate` receive."""

from __future__ import annotations

from typing import Any, Callable, Dict, Iterator, Sequence

from torch.utils.data import Dataset

from .._data.references import Reference, find_datasets
from .._data.task_data import TaskData
from .task_network import TaskNetwork

BatchSource = Callable[[int], Sequence[Reference]]
"""Returns the samples of a batch, given its number from 0. The numbers continue from one pass over a loader to the next."""

_BATCHES_AHEAD = 2


class Samples(Dataset[Any]):
    """Some of a task's samples, such as those of one client. Random transforms draw from the caller's generators."""

    def __init__(self, data: TaskData, samples: Sequence[Reference]) -> None:
        # A DataLoader may pickle this object for its workers, so it holds nothing but the datasets.
        self._datasets = {number: data.dataset(number) for number in find_datasets(samples)}
        self._samples = samples

    def __len__(self) -> int:
        return len(self._samples)

    def __getitem__(self, index: int) -> Any:
        sample = self._samples[index]
        return self._datasets[sample.dataset][sample.row]


class Loader:
    """Yields `length` collated batches on the module's device. It has the attributes of a `DataLoader` that training loops read."""

    def __init__(self, network: TaskNetwork, samples: Sequence[Reference], batch_size: int, length: int, source: BatchSource) -> None:
        self._network = network
        self._length = length
        self._source = source
        self._passes = 0
        self.dataset = _open_samples(network.data, samples)
        self.collate_fn = network.choose_collate(samples[0].dataset)
        """Returns the batch of some samples of `dataset`, without moving it to the device."""
        self.sampler = range(len(samples))
        self.batch_size = batch_size
        self.batches_taken = 0
        self.samples_taken = 0

    def __len__(self) -> int:
        return self._length

    def __iter__(self) -> Iterator[Any]:
        first = self._passes * self._length
        self._passes += 1
        for number in range(first, first + self._length):
            samples = self._source(number)
            # Reading must not interrupt the random numbers of the user's loop.
            batch = self._network.collate_without_drawing(samples)
            self.batches_taken += 1
            self.samples_taken += len(samples)
            yield batch


def read_ahead_of(network: TaskNetwork, source: BatchSource, steps: int) -> BatchSource:
    """Return a source that also announces the next batches of the first `steps`, so that loader processes can read them."""
    announced: Dict[int, Sequence[Reference]] = {}
    end = 0

    def fetch_batch(number: int) -> Sequence[Reference]:
        nonlocal end
        while network.read_ahead.is_possible and end < min(steps, number + 1 + _BATCHES_AHEAD):
            announced[end] = source(end)
            network.read_ahead.expect(announced[end], is_new=end == 0)
            end += 1
        return announced.pop(number) if number in announced else source(number)

    return fetch_batch


def create_ordered_loader(network: TaskNetwork, samples: Sequence[Reference], batch_size: int) -> Loader:
    """Return a loader that yields each sample once, in order."""
    batches = [samples[first:first + batch_size] for first in range(0, len(samples), batch_size)]
    return Loader(network, samples, batch_size, len(batches), lambda number: batches[number % len(batches)])


# A whole dataset is passed on as it is, so that its attributes, such as `classes`, remain available.
def _open_samples(data: TaskData, samples: Sequence[Reference]) -> Any:
    data.verify(samples)
    number = samples[0].dataset
    whole = data.dataset(number)
    is_whole = len(whole) == len(samples) and all(sample[:2] == (number, row) for row, sample in enumerate(samples))
    return whole if is_whole else Samples(data, samples)
