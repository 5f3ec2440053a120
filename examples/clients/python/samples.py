"""Loads this client's samples from a CSV or NPZ file. They never leave this machine."""

import csv
import hashlib
import unicodedata
from typing import Any, Callable, Dict, List, Optional, Sequence, Tuple

import numpy as np
import torch


class Unfit(ValueError):
    """This client cannot take part. The server gets only `reason`, the name of a Declined.Reason, because the message may quote samples."""

    def __init__(self, reason: str, message: str) -> None:
        super().__init__(message)
        self.reason_for_server = reason


class Reader:
    """Reads files with the columns, classes and normalisation of an experiment. `label` is the label column that the user chose."""

    def __init__(self, welcome: Any, configuration: Dict[str, Any], label: Optional[str], report: Callable[[str], None]) -> None:
        self._welcome = welcome
        self._configuration = configuration
        self._labels = [label] if label else [welcome.label_column or "label", "label"]
        self._report = report
        self.hashes: List[bytes] = []  # of the samples of each file that was read
        self._columns = [_key_of(name) for name in welcome.columns]

    @property
    def column_hashes(self) -> bytes:
        """The value of Ready.column_hashes."""
        if self._welcome.columns or not self._columns or "0" in self._columns:
            return b""
        return b"".join(hashlib.sha256("\n".join(names).encode()).digest() for names in (sorted(self._columns), self._columns))

    def read(self, path: str) -> Tuple[torch.Tensor, torch.Tensor]:
        """Returns the features, shape (n, features), and the labels, shape (n,). Raises ValueError if they do not fit the model."""
        try:
            x, y = self._read_file(path)
        except (ValueError, KeyError, OSError) as error:
            raise Unfit(getattr(error, "reason_for_server", "REASON_UNREADABLE_FILE"), str(error)) from None
        self.hashes.append(hashlib.sha256(x.tobytes() + y.tobytes()).digest())
        if len(x) == 0 or y.shape != (len(x),):
            raise ValueError(f"{path}: expected at least one sample and one label per sample, but found {len(x)} and labels of shape {y.shape}")
        return torch.from_numpy(self._prepare_features(x.reshape(len(x), -1))), torch.from_numpy(self._prepare_labels(y))

    def _read_file(self, path: str) -> Tuple[np.ndarray, np.ndarray]:
        if not path.endswith(".npz"):
            return self._read_table(path)
        with np.load(path, allow_pickle=False) as arrays:
            return arrays["X"], arrays["y"]

    def _read_table(self, path: str) -> Tuple[np.ndarray, np.ndarray]:
        with open(path, encoding="utf-8-sig", newline="") as file:
            header = [_key_of(name) for name in next(csv.reader(file), [])]
            rows = list(csv.reader(line for line in file if line.strip() and not line.startswith("#")))
        if any(len(row) != len(header) for row in rows):
            raise ValueError(f"{path}: every row must have {len(header)} cells, as the header has")
        label = next((header.index(name) for name in map(_key_of, self._labels) if name in header), None)
        if label is None:
            raise Unfit("REASON_LABELS", f"{path}: there is no column '{self._labels[0]}'; specify the label column with --label")
        chosen = self._choose_columns(path, header, label)
        return np.array([[float(row[i]) for i in chosen] for row in rows]), np.array([row[label].strip() for row in rows])

    def _choose_columns(self, path: str, header: List[str], label: int) -> List[int]:
        others = [i for i in range(len(header)) if i != label]
        names = [header[i] for i in others]
        self._columns = self._columns or names
        if names == self._columns:
            return others
        # pandas writes 0, 1, 2, … above columns without names.
        if "0" in names + self._columns and not set(names) & set(self._columns):
            self._report(f"note: {path} has none of the experiment's columns, so its features are read by position")
            return others
        if missing := [name for name in self._columns if names.count(name) != 1]:
            raise Unfit("REASON_COLUMNS", f"{path}: the model needs exactly one column for each of {', '.join(missing[:5])}")
        return [header.index(name) for name in self._columns]

    def _prepare_features(self, x: np.ndarray) -> np.ndarray:
        data = self._configuration["data"]
        values = np.ascontiguousarray(x, np.float32)
        if x.shape[1] != data["features"] or not np.isfinite(values).all():
            raise Unfit("REASON_COLUMNS", f"the samples must have {data['features']} finite features; these have {x.shape[1]}")
        if self._welcome.HasField("statistics"):
            return x.astype(np.float64)
        if not data.get("normalise"):
            return values
        if exact := list(self._welcome.float64_columns):
            values = values.astype(np.float64)
            values[:, exact] = x[:, exact]
        # There is one mean and one deviation per channel for images, and per column otherwise.
        mean = np.array(data["normalise"]["mean"], values.dtype)
        deviation = np.array(data["normalise"]["deviation"], np.float32)
        channels = values.reshape(len(x), len(mean), -1)
        return ((channels - mean[:, None]) / deviation[:, None]).reshape(x.shape).astype(np.float32)

    def _prepare_labels(self, y: np.ndarray) -> np.ndarray:
        if self._configuration["model"]["loss"] != "cross_entropy":
            return y.astype(np.float32)
        if self._welcome.class_names:
            y = self._number_classes(y, self._welcome.class_names)
        classes = self._configuration["data"]["classes"]
        numbers = y.astype(np.float64)
        if not np.isin(numbers, np.arange(classes)).all():
            raise Unfit("REASON_LABELS", f"the labels must be integers from 0 to {classes - 1}")
        return numbers.astype(np.int64)

    def _number_classes(self, y: np.ndarray, names: Sequence[str]) -> np.ndarray:
        numbers = {_parse_label(name): number for number, name in enumerate(names)}
        labels = [_parse_label(str(label)) for label in y]
        if all(label in numbers for label in labels):
            return np.array([numbers[label] for label in labels])
        if any(isinstance(label, str) for label in labels):
            raise Unfit("REASON_LABELS", f"the labels must be among the experiment's classes: {', '.join(names[:10])}")
        self._report("note: the labels are not the experiment's class names, so they are read as class indices")
        return y


def _key_of(column: str) -> str:
    return unicodedata.normalize("NFC", column).strip().lstrip("# ").replace(" ", "_").replace("-", "_").lower()


def _parse_label(text: str) -> Any:
    try:
        return float(text)
    except ValueError:
        return unicodedata.normalize("NFC", text)
