"""Compares a task's samples with those that indexing its dataset gives."""

import pickle
import random

import numpy as np
import torch

from starling import Task
from starling._common import seeds
from starling._data.task_data import TaskData


class Given(Task):
    def data(self, train):
        return self.datasets[not train]


def open_data(*datasets):
    task = Given()
    task.datasets = datasets
    return TaskData(task, {})


def read_plainly(samples, *datasets):
    values = []
    for sample in samples:
        seeds.seed_step(sample.seed, 0)
        values.append(datasets[sample.dataset][sample.row])
    return values


def describe_value(value):
    if isinstance(value, torch.Tensor):
        return type(value), value.dtype, value.shape, value.stride(), value.numpy().tobytes()
    if isinstance(value, np.ndarray):
        return value.dtype, value.shape, value.strides, value.tobytes()
    if isinstance(value, (list, tuple)):
        return type(value), [describe_value(item) for item in value]
    return type(value), value


def describe_reading(values):
    """Returns the samples' bits, types and strides, and the current state of all generators."""
    return describe_value(values), torch.get_rng_state().numpy().tobytes(), random.getstate(), pickle.dumps(np.random.get_state())
