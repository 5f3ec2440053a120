"""Writes partition.npz and trace.npz, the label skew and the sinusoidal participation of Xiang et al. (arXiv:2409.17446)."""
import argparse
import os
import sys
from pathlib import Path

import numpy as np

sys.path.append(str(Path(__file__).resolve().parents[1]))
from labels import read_cifar_labels  # noqa: E402

SEED = 101
CLIENTS = 100
CLASSES = 10
ROUNDS = 180
ALPHA = 0.1
PERIOD = 20


def draw_partition(labels: np.ndarray, random: np.random.RandomState) -> np.ndarray:
    """Returns each sample's client. A class is divided in proportion to the clients' label distributions, so their sizes differ."""
    distributions = random.dirichlet(np.full(CLASSES, ALPHA), CLIENTS)
    client = np.empty(len(labels), np.int32)
    for label in range(CLASSES):
        samples = np.flatnonzero(labels == label)
        shares = distributions[:, label] / distributions[:, label].sum()
        ends = np.round(len(samples) * shares.cumsum())
        client[samples] = np.searchsorted(ends, np.arange(len(samples)), side="right")
    return client


def draw_probabilities(labels: np.ndarray, client: np.ndarray, random: np.random.RandomState) -> np.ndarray:
    """Returns each client's peak probability: the mean of its samples' class weights."""
    upper_bounds = np.repeat([1, 0.5], CLASSES // 2)
    class_weights = random.uniform(0, upper_bounds)
    return np.asarray(np.bincount(client, class_weights[labels]) / np.bincount(client))


def draw_trace(probabilities: np.ndarray, random: np.random.RandomState) -> np.ndarray:
    """Returns whether each client participates, with the shape (rounds, clients)."""
    wave = 0.7 + 0.3 * np.sin(2 * np.pi * np.arange(ROUNDS) / PERIOD)
    return random.random_sample((ROUNDS, CLIENTS)) < np.outer(wave, probabilities)


def save_array(path: Path, name: str, values: np.ndarray) -> None:
    # Another process that shares the study may be reading the file.
    temporary = path.with_suffix(f".{os.getpid()}.partial")
    with temporary.open("wb") as file:
        np.savez(file, **{name: values})
    temporary.replace(path)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="the directory cifar-10-batches-bin")
    labels = read_cifar_labels(parser.parse_args().directory)

    # Unlike Generator, RandomState draws the same numbers in every version of NumPy.
    random = np.random.RandomState(SEED)
    client = draw_partition(labels, random)
    trace = draw_trace(draw_probabilities(labels, client, random), random)

    study = Path(__file__).resolve().parent
    save_array(study / "partition.npz", "client", client)
    save_array(study / "trace.npz", "trace", trace)
    sizes = np.bincount(client)
    print(f"Clients have {sizes.min()} to {sizes.max()} samples, and the mean participation is {100 * trace.mean():.1f} %.")


if __name__ == "__main__":
    main()
