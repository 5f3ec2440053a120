"""The cache of a task's evaluation samples must change nothing but the time."""

import os
import random
import tracemalloc
from unittest.mock import Mock

import numpy as np
import pytest
import torch
from conftest import run_all
from sample_checks import describe_reading, open_data, read_plainly

from starling._data import sample_cache
from starling._data.read_ahead import ReadAhead
from starling._data.references import Reference

BATCHES = [[Reference(0, row, row) for row in range(first, first + 8)] for first in (0, 8, 16)]


class Noisy:
    def __init__(self):
        self.transform = torch.abs
        self.labels = np.zeros(50_000, np.int64)

    def __len__(self):
        return 24

    def __getitem__(self, row):
        return self.transform(torch.randn(3, 4).t() + np.random.rand() + random.random()), self.labels[row]


class Reader:
    """Reads one dataset through the cache, and an equal one directly. Reading is reported to take `seconds` per batch."""

    def __init__(self, kind=Noisy, seconds=1000, loaders=()):
        self.datasets = kind(), kind()
        self.data = open_data(self.datasets[0])
        self.data.samples = Mock(wraps=self.data.samples)
        self.cache = ReadAhead(*loaders).cache
        self.seconds = seconds

    def compare_round(self, batches=BATCHES, collate=lambda values: None):
        """Asserts that the samples and generators are equal, and returns how many samples came from the cache."""
        self.data.samples.reset_mock()
        for batch in batches:
            values = self.cache.read(self.data, batch, lambda data, samples: (data.samples(samples), self.seconds))
            found = describe_reading(values)
            expected = read_plainly(batch, self.datasets[1])
            assert found == describe_reading(expected)
            collate(values)
            collate(expected)
        return sum(map(len, batches)) - sum(len(call.args[0]) for call in self.data.samples.call_args_list)

    def compare_rounds(self, **keywords):
        return [self.compare_round(**keywords) for _ in range(3)]


def change_sample(values):
    values[3][0][0] += 1


def test_later_evaluations_read_only_the_ends_of_each_batch():
    assert Reader().compare_rounds() == [0, 18, 18]


def test_training_samples_neither_enter_nor_come_from_the_cache():
    training = [[sample._replace(seed=sample.row + 100) for sample in batch] for batch in BATCHES]
    reader = Reader()
    assert [reader.compare_round(batches) for batches in (training, BATCHES, training, BATCHES)] == [0, 0, 0, 18]


def test_collate_may_change_the_copies():
    reader = Reader()
    reader.compare_rounds()
    assert reader.compare_rounds(collate=change_sample) == [18, 18, 18]


def test_collate_may_change_the_dataset_through_its_samples():
    reader = Reader(lambda: [(torch.zeros(2), row) for row in range(100)])
    assert reader.compare_rounds(batches=BATCHES[1:], collate=change_sample) == [0, 0, 0]


def test_training_may_change_the_dataset_through_its_samples():
    reader = Reader(lambda: [(torch.zeros(2), row) for row in range(100)])
    reader.compare_round()
    reader.compare_round([[sample._replace(seed=99) for sample in BATCHES[1]]], change_sample)
    assert reader.compare_round() == 0


def test_samples_that_are_read_by_batch_are_not_kept():
    reader = Reader()
    reader.data.try_read_images = lambda samples: reader.data.read_by_batch.add(0)
    assert reader.compare_rounds() == [0, 0, 0]


@pytest.mark.parametrize("change", [lambda data: setattr(data, "transform", torch.neg), lambda data: data.labels.put(3, 1)])
def test_a_replaced_transform_or_label_ends_caching(change):
    reader = Reader()
    reader.compare_round()
    for dataset in reader.datasets:
        change(dataset)
    assert reader.compare_rounds() == [0, 0, 0]


def test_samples_of_a_temporary_change_are_not_kept():
    reader = Reader()
    for label, batch in (0, BATCHES[0]), (1, BATCHES[1]), (0, BATCHES[1]):
        for dataset in reader.datasets:
            dataset.labels[11] = label
        assert reader.compare_round([batch]) == 0


def test_a_dataset_that_counts_its_readings_sees_all_of_them():
    class Counting(Noisy):
        count = 0

        def __getitem__(self, row):
            self.count += 1
            return row * self.count

    assert Reader(Counting).compare_rounds(batches=BATCHES[:1]) == [0, 0, 0]


def test_a_change_outside_the_dataset_ends_caching(monkeypatch):
    class Outside(Noisy):
        def __getitem__(self, row):
            return os.getenv("SAMPLE_LEVEL")

    reader = Reader(Outside)
    assert reader.compare_rounds() == [0, 18, 18]
    monkeypatch.setenv("SAMPLE_LEVEL", "1")
    assert reader.compare_round() == 0


def test_unsuitable_samples_are_not_kept():
    unrepeatable = Reader()
    unrepeatable.data._is_repeatable = False
    for reader in unrepeatable, Reader(lambda: [{1}] * 24), Reader(seconds=0), Reader(loaders=(0, True)):
        assert reader.compare_rounds() == [0, 0, 0]


def test_a_full_cache_keeps_its_first_samples(monkeypatch):
    monkeypatch.setattr(sample_cache, "_MAX_BYTES", 1_900_000)
    reader = Reader(lambda: [torch.full((25_000,), float(row)) for row in range(24)])
    assert reader.compare_rounds() == [0, 9, 9]


def test_the_limit_includes_the_watches_of_many_clients(monkeypatch):
    monkeypatch.setattr(sample_cache, "_MAX_BYTES", 1_000_000)
    data = open_data(list(range(30_000)))
    cache = ReadAhead().cache
    tracemalloc.start()
    try:
        for client in range(20):
            cache.read(data, [Reference(2 * client, row, row) for row in range(4)], lambda data, samples: (data.samples(samples), 1000))
        assert 500_000 < tracemalloc.get_traced_memory()[0] < 1_000_000
    finally:
        tracemalloc.stop()


def test_loaders_are_not_asked_for_kept_samples():
    reader = Reader()
    reader.compare_round(BATCHES[:1])
    read_ahead = ReadAhead()
    vars(read_ahead).update(cache=reader.cache, _queue=Mock(), _watches={0: None})
    read_ahead.expect(BATCHES[0] + BATCHES[1])
    read_ahead._queue.add.assert_called_once_with(BATCHES[1])


PLUG_IN = """
import starling
import torch
from starling._data import sample_cache

class Logged:
    def __init__(self, log):
        self.log = log

    def __len__(self):
        return 40

    def __getitem__(self, row):
        with open(self.log, "a") as file:
            file.write(".")
        return torch.randn(4), row % 3

class Native(starling.Task):
    threshold: int = 0

    def model(self):
        return torch.nn.Linear(4, 3)

    def data(self, train):
        sample_cache._SLOW_SAMPLE_SECONDS = self.threshold
        return Logged(f"{type(self).__name__}{self.threshold}.{train}")

class Collating(Native):
    def collate(self, samples, train):
        x, y = torch.utils.data.default_collate(samples)
        return x.add_(torch.rand(1)), y

class Evaluating(Native):
    def evaluate(self, model, loader):
        return {"loss": sum(model(x).square().mean() + torch.rand(()) for x, _ in loader)}
"""


def test_runs_have_the_same_results_with_fewer_readings(folder):
    (folder / "net.py").write_text(PLUG_IN)
    kinds = "Native", "Collating", "Evaluating"
    runs = run_all(folder, "net.py", {
        f"{kind}{threshold}": {"data": {"source": kind, "clients": 4}, "model": {"kind": kind, "threshold": threshold}}
        for kind in kinds for threshold in (-100, 100)
    })
    assert "runs on Starling's native kernels" in runs["Native100"].notes
    for kind in kinds:
        cached = runs[f"{kind}-100"]
        plain = runs[f"{kind}100"]
        assert cached.hash == plain.hash
        for column in "train_loss", "test_loss":
            np.testing.assert_array_equal(cached[column], plain[column])
        assert (folder / f"{kind}-100.False").stat().st_size <= (folder / f"{kind}100.False").stat().st_size - 2 * 40
