"""Loads this client's samples from a CSV or NPZ file. They never leave this machine."""

import numpy as np
import torch


def load(path, label="label"):
    """Returns X (float32, shape (n, features)) and y (shape (n,)) from an NPZ file with these arrays or a CSV file with a header row."""
    if path.endswith(".npz"):
        with np.load(path, allow_pickle=False) as arrays:
            x, y = arrays["X"], arrays["y"]
    else:
        x, y = _read_table(path, label)
    if len(x) == 0 or y.shape != (len(x),):
        raise ValueError(f"{path}: expected at least one sample and one label per sample, but found {len(x)} samples and labels of shape {y.shape}")
    return np.ascontiguousarray(x.reshape(len(x), -1), np.float32), y


def fit(x, y, configuration):
    """Checks that the samples fit the experiment's model, and returns them as tensors."""
    data = configuration["data"]
    if x.shape[1] != data["features"] or not np.isfinite(x).all():
        raise ValueError(f"the samples must have {data['features']} finite features; these have {x.shape[1]}")
    if numbers := data.get("normalise"):
        x = _normalise(x, np.float32(numbers["mean"]), np.float32(numbers["deviation"]))
    if configuration["model"]["loss"] != "cross_entropy":
        return torch.from_numpy(x), torch.from_numpy(y.astype(np.float32))
    labels = y.astype(np.int64)
    if (labels != y).any() or labels.min() < 0 or labels.max() >= data["classes"]:
        raise ValueError(f"the labels must be integers from 0 to {data['classes'] - 1}")
    return torch.from_numpy(x), torch.from_numpy(labels)


def _normalise(x, mean, deviation):
    """Subtracts the mean and divides by the standard deviation, per channel for images and per column otherwise."""
    channels = x.reshape(len(x), len(mean), -1)
    return ((channels - mean[:, None]) / deviation[:, None]).reshape(x.shape)


def _read_table(path, label):
    with open(path, encoding="utf-8") as file:
        columns = [name.strip() for name in file.readline().split(",")]
        table = np.loadtxt(file, delimiter=",", ndmin=2)
    if label not in columns:
        raise ValueError(f"{path}: there is no column '{label}'; specify the label column with --label")
    return np.delete(table, columns.index(label), axis=1), table[:, columns.index(label)]
