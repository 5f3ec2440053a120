"""The engine's references to a task's samples."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import Any, Iterator, List, NamedTuple, Sequence, Set, Union, overload

FIELDS = 5
"""The float32 numbers of a reference: the dataset, then the row and the seed, each as its upper and lower 24 bits."""

_UPPER = float(1 << 24)


class Reference(NamedTuple):
    """A sample in one batch. `dataset` is 2·client for training samples and one more for test samples."""

    dataset: int
    row: int
    seed: int


@dataclass
class References(Sequence[Reference]):
    """Samples by column. A batch that is read as tensors needs no object for each sample, so those are made on demand."""

    datasets: List[int]
    rows: List[int]
    seeds: List[int]

    def __len__(self) -> int:
        return len(self.rows)

    @overload
    def __getitem__(self, index: int) -> Reference: ...

    @overload
    def __getitem__(self, index: slice) -> References: ...

    def __getitem__(self, index: Union[int, slice]) -> Union[Reference, References]:
        if isinstance(index, slice):
            return References(self.datasets[index], self.rows[index], self.seeds[index])
        return Reference(self.datasets[index], self.rows[index], self.seeds[index])

    def __iter__(self) -> Iterator[Reference]:
        return iter(self._objects)

    @cached_property
    def _objects(self) -> List[Reference]:
        # The class's own constructor would take most of the time.
        create = tuple.__new__
        return [create(Reference, values) for values in zip(self.datasets, self.rows, self.seeds)]


# A training step evicts NumPy's code from the cache, so lists are faster for a batch.
def references(fields: Any) -> References:
    """Decode the engine's references, a tensor or an array of shape (n, FIELDS). The result does not share their memory."""
    table = fields.tolist()
    datasets = [int(sample[0]) for sample in table]
    rows = [int(sample[1] * _UPPER + sample[2]) for sample in table]
    seeds = [int(sample[3] * _UPPER + sample[4]) for sample in table]
    return References(datasets, rows, seeds)


def list_rows(samples: Sequence[Reference]) -> List[int]:
    """Return the row of each sample."""
    if isinstance(samples, References):
        return samples.rows
    return [sample.row for sample in samples]


def find_datasets(samples: Sequence[Reference]) -> Set[int]:
    """Return the datasets to which the samples belong."""
    if isinstance(samples, References):
        return set(samples.datasets)
    return {sample.dataset for sample in samples}
