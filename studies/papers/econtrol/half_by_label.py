"""Writes half-by-label.npz, in which half of a dataset is partitioned by label across ten clients, and the other half at random."""
import argparse
import sys
from pathlib import Path

import numpy as np

sys.path.append(str(Path(__file__).resolve().parents[1]))
from labels import read_cifar_labels, read_mnist_labels  # noqa: E402

CLIENTS = 10


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="the directory cifar-10-batches-bin, or that of MNIST")
    parser.add_argument("--mnist", action="store_true", help="partition MNIST, for the study econtrol-mnist")
    arguments = parser.parse_args()
    study = Path(__file__).resolve().parent
    if arguments.mnist:
        labels = read_mnist_labels(arguments.directory)
        study = study.with_name("econtrol-mnist")
    else:
        labels = read_cifar_labels(arguments.directory)
    client = labels.astype(np.int32)
    mixed = np.random.default_rng(1).permutation(len(client))[:len(client) // 2]
    client[mixed] = np.arange(len(mixed)) % CLIENTS
    np.savez_compressed(study / "half-by-label.npz", client=client)


if __name__ == "__main__":
    main()
