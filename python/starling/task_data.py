"""Reads a task's samples when a batch needs them. The engine knows a sample only by its dataset and its row."""

from __future__ import annotations

import hashlib
import sys
from collections.abc import Mapping
from typing import Any, Dict, List, NamedTuple, Optional, Sequence

import numpy as np

from . import options, seeds
from .task import Workload

FIELDS = 5
"""The float32 numbers of a reference: the dataset, then the row and the seed, each as its upper and lower 24 bits."""

# About so many evenly spaced samples of each split are in its fingerprint.
_FINGERPRINTED = 64


class Reference(NamedTuple):
    """A sample in one batch. `dataset` is 2·client for training samples and one more for test samples."""

    dataset: int
    row: int
    seed: int


def references(fields: Any) -> List[Reference]:
    """Decode the engine's references, shape (n, FIELDS)."""
    return [Reference(dataset, (a << 24) | b, (c << 24) | d) for dataset, a, b, c, d in np.asarray(fields).astype(np.int64).tolist()]


def has_client_datasets(task: Any) -> bool:
    """Whether a task, or its class, has one dataset per client."""
    return "client" in options.signature(task.data).parameters


class TaskData:
    """
    The datasets of a task, each created on first use.

    `fingerprints` are those that the engine was told, by dataset. Reading from a dataset with another one raises ValueError.
    """

    def __init__(self, task: Workload, fingerprints: Mapping[str, str]) -> None:
        self._task, self._name, self._expected = task, type(task).__name__, dict(fingerprints)
        self._datasets: Dict[int, Any] = {}
        self._is_repeatable = True

    def dataset(self, number: int) -> Any:
        """Return a dataset, or None if the task has no such test samples."""
        if number not in self._datasets:
            client, is_test = divmod(number, 2)
            # With one seed for all splits and clients, the parts of a dataset that the task divides at random do not overlap.
            seeds.seed_all(0)
            data = self._task.data(not is_test, **({"client": client} if has_client_datasets(self._task) else {}))
            if not (is_test and data is None or hasattr(data, "__len__") and hasattr(data, "__getitem__")):
                raise TypeError(
                    f"{self._name}.data returned a {type(data).__name__}; return a dataset with len and indexing, because Starling forms "
                    "the batches"
                )
            if isinstance(data, tuple) and len(data) == 2 and all(getattr(part, "ndim", 0) for part in data) and len(data[0]) == len(data[1]) > 2:
                raise TypeError(f"{self._name}.data returned a pair (X, y); return the samples, such as list(zip(X, y))")
            self._datasets[number] = data
        return self._datasets[number]

    def samples(self, samples: Sequence[Reference]) -> List[Any]:
        """Read samples. Their seeds determine every random transform."""
        for number in {sample.dataset for sample in samples}:
            self._verify(number)
        return [self._read(sample) for sample in samples]

    def describe(self, train: Sequence[int], test: Sequence[int], as_numpy2: bool = False) -> Dict[str, Any]:
        """Return what the engine needs to partition the datasets of the given clients: their sizes, fingerprints, labels and groups."""
        parts = []
        for split, clients in enumerate((train, test)):
            for number in (2 * client + split for client in clients):
                if (data := self.dataset(number)) is None:
                    continue
                labels, groups = self._column("labels", data), self._column("groups", data)
                fingerprint = self._fingerprint(number, max(1, _FINGERPRINTED // len(clients)), as_numpy2)
                parts.append(dict(dataset=number, count=len(data), fingerprint=fingerprint, labels=labels, groups=groups and list(map(str, groups))))
        notes = [] if self._is_repeatable else [
            f"{self._name}.data returns other samples each time, even with the global generators seeded, so the run cannot be reproduced; "
            "seed the generator that it uses."
        ]
        if len(train) > 1 and self._is_repeatable and len({part["fingerprint"] for part in parts[:len(train)]}) == 1:
            notes.append(f"{self._name}.data seems to return the same samples for every client; to generate others, seed a generator with client.")
        return dict(parts=parts, class_names=self._number_classes(parts), notes=notes)

    def _read(self, sample: Reference) -> Any:
        data = self.dataset(sample.dataset)
        seeds.seed_step(sample.seed, 0)
        return data[sample.row]

    def _verify(self, number: int) -> None:
        expected = self._expected.get(str(number))
        if expected is not None and not self._has_fingerprint(number, expected):
            raise ValueError(f"{self._name}.data returns other samples than when the run started; it must give the same data in every process")
        self._expected.pop(str(number), None)

    def _has_fingerprint(self, number: int, expected: str) -> bool:
        samples = int(expected.split(":")[0])
        return any(self._fingerprint(number, samples, as_numpy2) == expected for as_numpy2 in (False, True))

    def _fingerprint(self, number: int, samples: int, as_numpy2: bool) -> str:
        count = len(self.dataset(number))
        rows = sorted({i * count // samples for i in range(samples)}) if count else []
        digests = [_digest([self._read(Reference(number, row, row))], as_numpy2) for row in rows]
        # A few second readings reveal a generator that the task creates itself.
        if digests[:8] != [_digest([self._read(Reference(number, row, row))], as_numpy2) for row in rows[:8]]:
            self._is_repeatable, digests = False, []
        return f"{samples}:{count}:{_digest(digests)}"

    def _column(self, method: str, data: Any) -> Optional[List[Any]]:
        if (values := getattr(self._task, method)(data)) is None:
            return None
        array = _array(values)
        if array.shape != (len(data),) or (len(data) and array.dtype.kind not in "biuUO"):
            raise TypeError(
                f"{self._name}.{method} must return one integer or string for each of the {len(data)} samples, but returned "
                f"{array.dtype} values of shape {array.shape}"
            )
        return list((array.astype(int) if array.dtype.kind == "b" else array).tolist())

    # Integers from 0 are class indices. Other labels are numbered in ascending order.
    def _number_classes(self, parts: List[Dict[str, Any]]) -> Optional[List[str]]:
        if any(part["labels"] is None for part in parts):
            for part in parts:
                part["labels"] = None
            return None
        names = sorted({label for part in parts for label in part["labels"]})
        if all(isinstance(name, int) and 0 <= name < 1_000_000 for name in names):
            return None
        numbers = {name: number for number, name in enumerate(names)}
        for part in parts:
            part["labels"] = [numbers[label] for label in part["labels"]]
        return list(map(str, names))


def default_labels(data: Any) -> Any:
    """Return the classes that a dataset has without reading its samples, or None."""
    if _is_instance(data, "torch.utils.data", "Subset"):
        whole = default_labels(data.dataset)
        return None if whole is None else whole[_array(data.indices).astype(int)]
    if _is_instance(data, "torch.utils.data", "ConcatDataset"):
        parts = [default_labels(part) for part in data.datasets]
        return None if any(part is None for part in parts) else np.concatenate(parts)
    values = data.tensors[1] if _is_instance(data, "torch.utils.data", "TensorDataset") and len(data.tensors) == 2 else getattr(data, "targets", None)
    try:
        labels = _array(values)
    except (TypeError, ValueError, RuntimeError):       # masks or boxes of several sizes
        return None
    return labels if labels.shape == (len(data),) and labels.dtype.kind in "biu" else None


def feed(digest: Any, value: Any, as_numpy2: bool = False) -> None:
    """
    Add a value to a hash. Of an object that is neither data nor a container, only the type counts.

    NumPy scalars are hashed as NumPy 1 prints them, whichever version is installed. `as_numpy2` gives the hash of runs that earlier
    versions started with NumPy 2.
    """
    name = type(value).__name__
    if isinstance(value, np.bool_):
        name = "bool" if as_numpy2 else "bool_"
    digest.update(name.encode())
    if _is_instance(value, "torch", "Tensor"):
        import torch

        dense = value.dequantize() if value.is_quantized else value if value.layout == torch.strided else value.to_dense()
        digest.update(f"{value.dtype}{tuple(value.shape)}".encode())
        if dense.numel():
            digest.update(dense.detach().cpu().contiguous().reshape(-1).view(torch.uint8).numpy())
    elif isinstance(value, (np.float64, np.str_, np.bytes_)):
        text = repr(value.item())
        digest.update((f"np.{name}({text})" if as_numpy2 else text).encode())
    elif isinstance(value, (str, bytes, int, float)):
        digest.update(repr(value).encode())
    elif isinstance(value, (Mapping, list, tuple)):
        for item in value.items() if isinstance(value, Mapping) else value:
            feed(digest, item, as_numpy2)
    elif hasattr(value, "__array_interface__") and not (array := np.asarray(value)).dtype.hasobject:
        digest.update(f"{array.dtype}{array.shape}".encode() + array.tobytes())


def _digest(value: Any, as_numpy2: bool = False) -> str:
    digest = hashlib.sha256()
    feed(digest, value, as_numpy2)
    return digest.hexdigest()


def _array(values: Any) -> Any:
    if _is_instance(values, "torch", "Tensor"):
        return values.cpu().numpy()
    return np.asarray(values if isinstance(values, np.ndarray) else [getattr(value, "tolist", lambda: value)() for value in values])


# The worker of a starling.Client need not have PyTorch.
def _is_instance(value: Any, module: str, name: str) -> bool:
    return isinstance(value, getattr(sys.modules.get(module), name, ()))
