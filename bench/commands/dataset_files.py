"""Reads the same dataset files as Starling. `bench/run` sets BENCH_DATASET to the directory that `starling data fetch` prints."""
import gzip
import os
import tarfile
from pathlib import Path

import numpy as np


def locate_file(name: str) -> Path:
    return Path(os.environ["BENCH_DATASET"], name)


def read_cifar10(train: bool) -> tuple[np.ndarray, np.ndarray]:
    """Return the images as bytes of shape (N, 32, 32, 3), and their labels."""
    batches = [f"data_batch_{number}" for number in range(1, 6)] if train else ["test_batch"]
    names = [f"cifar-10-batches-bin/{batch}.bin" for batch in batches]
    if locate_file(names[0]).exists():
        contents = {name: locate_file(name).read_bytes() for name in names}
    else:
        with tarfile.open(locate_file("cifar-10-binary.tar.gz")) as archive:
            contents = {member.name: archive.extractfile(member).read() for member in archive if member.name in names}
    records = np.concatenate([np.frombuffer(contents[name], np.uint8) for name in names]).reshape(-1, 3073)
    images = records[:, 1:].reshape(-1, 3, 32, 32)
    return images.transpose(0, 2, 3, 1), records[:, 0].astype(np.int64)


def read_idx(name: str, header_bytes: int) -> np.ndarray:
    path = locate_file(name)
    content = path.read_bytes() if path.exists() else gzip.decompress(path.with_suffix(".gz").read_bytes())
    return np.frombuffer(content, np.uint8, offset=header_bytes)


def read_mnist(train: bool) -> tuple[np.ndarray, np.ndarray]:
    """Return pixels from 0 to 1 of shape (N, 784), and the labels."""
    prefix = "train" if train else "t10k"
    pixels = read_idx(f"{prefix}-images-idx3-ubyte", header_bytes=16)
    labels = read_idx(f"{prefix}-labels-idx1-ubyte", header_bytes=8)
    return pixels.reshape(-1, 784) / np.float32(255), labels.astype(np.int64)


def read_digits() -> tuple[np.ndarray, np.ndarray]:
    """Return pixels from 0 to 1 of shape (1797, 64), and the labels."""
    path = Path(__file__).resolve().parents[2] / "src/Training/Data/Resources/digits.csv.gz"
    table = np.loadtxt(path, np.float32, delimiter=",", skiprows=1)
    return table[:, :-1] / 16, table[:, -1].astype(np.int64)
