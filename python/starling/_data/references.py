"""The engine's references to a task's samples."""

from __future__ import annotations

from functools import cached_property
from typing import Any, Iterator, List, NamedTuple, Sequence, Set, Union, overload

import numpy as np
import numpy.typing as npt

FIELDS = 5
"""The float32 numbers of a reference: the dataset, then the row and the seed, each as its upper and lower 24 bits."""

# Multiplying the fields by this matrix gives the dataset, the row and the seed.
_DECODING = np.array([[1, 0, 0], [0, 1 << 24, 0], [0, 1, 0], [0, 0, 1 << 24], [0, 0, 1]], np.int64)


class Reference(NamedTuple):
    """A sample in one batch. `dataset` is 2·client for training samples and one more for test samples."""

    dataset: int
    row: int
    seed: int


class References(Sequence[Reference]):
    """The rows of a table of shape (n, 3). A batch that is read as tensors needs no object for each sample, so those are made on demand."""

    def __init__(self, table: npt.NDArray[np.int64]) -> None:
        self.table = table

    def __len__(self) -> int:
        return len(self.table)

    @overload
    def __getitem__(self, index: int) -> Reference: ...

    @overload
    def __getitem__(self, index: slice) -> References: ...

    def __getitem__(self, index: Union[int, slice]) -> Union[Reference, References]:
        if isinstance(index, slice):
            return References(self.table[index])
        return Reference(*self.table[index].tolist())

    def __iter__(self) -> Iterator[Reference]:
        return iter(self._objects)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, References) and self.table.tobytes() == other.table.tobytes()

    @cached_property
    def _objects(self) -> List[Reference]:
        # The class's own constructor would take most of the time.
        create = tuple.__new__
        return [create(Reference, values) for values in self.table.tolist()]


def references(fields: Any) -> References:
    """Decode the engine's references, shape (n, FIELDS). The result does not share their memory."""
    return References(np.asarray(fields).astype(np.int64) @ _DECODING)


def tabulate(samples: Sequence[Reference]) -> npt.NDArray[np.int64]:
    """Return the dataset, the row and the seed of each sample, shape (n, 3)."""
    return samples.table if isinstance(samples, References) else np.array(samples, np.int64)


def find_datasets(samples: Sequence[Reference]) -> Set[int]:
    """Return the datasets to which the samples belong."""
    if isinstance(samples, References):
        return set(samples.table[:, 0].tolist())
    return {sample.dataset for sample in samples}
