"""Writes noise-0.npz and noise-40.npz: the digits, with 0 % and about 40 % of the training labels replaced by random ones."""

from pathlib import Path

import numpy as np

HERE = Path(__file__).resolve().parent
TEST_SAMPLES = 500

table = np.loadtxt(HERE / "../../src/Training/Data/Resources/digits.csv.gz", delimiter=",", skiprows=1)
images = (table[:, :-1] / 16).astype(np.float32)
labels = table[:, -1].astype(np.int64)
test, train = np.split(np.random.default_rng(0).permutation(len(labels)), [TEST_SAMPLES])
draws = np.random.default_rng(1).random(len(train))
random_labels = np.random.default_rng(2).integers(0, 10, len(train))
for percent in (0, 40):
    noisy = np.where(draws < percent / 100, random_labels, labels[train])
    np.savez_compressed(HERE / f"noise-{percent}.npz", X=images[train], y=noisy, test_X=images[test], test_y=labels[test])
