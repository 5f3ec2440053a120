"""Writes what the experiments start from, as the authors' code has it.

partition.npz: worker u holds classes u and 9 - u.
start.npz: the mean of five random models, which the workers' own ones mix to at once.

python3 start.py LABELS STARLING, with the labels of Fashion-MNIST, train-labels-idx1-ubyte.gz, and the path of ./starling.
"""

import glob
import gzip
import subprocess
import sys
import tempfile

import numpy as np


def main(labels_path: str, starling: str) -> None:
    with gzip.open(labels_path) as file:
        labels = np.frombuffer(file.read()[8:], np.uint8)
    np.savez_compressed("partition.npz", client=np.minimum(labels, 9 - labels))

    with tempfile.TemporaryDirectory() as folder:
        # A step this small leaves every parameter as it is.
        sets = ["--set", "rounds=1", "--set", "local.learning_rate=1e-30", "--set", "model.init=kaiming_uniform"]
        subprocess.run([starling, "run", "allreduce.yaml", "--seeds", "5", "--out", folder, *sets], check=True)
        models = [np.load(path) for path in sorted(glob.glob(f"{folder}/*/*/model.npz"))]
        means = {name: np.mean([model[name] for model in models], axis=0, dtype=np.float64) for name in models[0].files if name != "nodes"}
        np.savez("start.npz", **{name: mean.astype(np.float32) for name, mean in means.items()})


if __name__ == "__main__":
    main(*sys.argv[1:])
