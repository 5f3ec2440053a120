"""Reads the training labels from which the studies draw their partitions."""
import gzip
from pathlib import Path

import numpy as np
from numpy.typing import NDArray

CIFAR_RECORD_BYTES = 3073
MNIST_HEADER_BYTES = 8


def read_cifar_labels(directory: Path) -> NDArray[np.uint8]:
    batches = [np.fromfile(directory / f"data_batch_{number}.bin", np.uint8) for number in range(1, 6)]
    return np.concatenate(batches)[::CIFAR_RECORD_BYTES]


def read_mnist_labels(directory: Path) -> NDArray[np.uint8]:
    path = directory / "train-labels-idx1-ubyte"
    if path.exists():
        content = path.read_bytes()
    else:
        content = gzip.decompress(path.with_suffix(".gz").read_bytes())
    return np.frombuffer(content, np.uint8, offset=MNIST_HEADER_BYTES)
