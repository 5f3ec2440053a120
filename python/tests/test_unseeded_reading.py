"""Reading a batch with one seed, or as tensors, must give the samples that each one's own seed gives."""

import pytest
import torch
from sample_checks import Given, describe_reading, open_data, read_plainly
from torch.utils.data import Subset, TensorDataset, default_collate

from starling._common import seeds
from starling._data.references import Reference
from starling._data.task_data import TaskData

BATCHES = [[Reference(0, row, 1000 + row) for row in range(start, start + 20)] for start in (0, 20, 40)]


class Rows:
    def __init__(self, read):
        self.read, self.calls = read, 0

    def __len__(self):
        return 60

    def __getitem__(self, row):
        self.calls += 1
        return self.read(row), row


def draw_in_fork(row):
    with torch.random.fork_rng(devices=[]):
        return torch.rand(1) < 0.5


READERS = {
    "deterministic": lambda row: torch.tensor([row]),
    "random": lambda row: torch.rand(1),
    "initial seed": lambda row: torch.tensor([torch.initial_seed() % 1000]),
    "forked": draw_in_fork,
    "one random row": lambda row: torch.rand(1) if row == 45 else torch.tensor([row]),
}


@pytest.mark.parametrize("read", READERS.values(), ids=READERS)
@pytest.mark.parametrize("order", [(0, 1, 2), (2, 0, 1)], ids=["one worker", "another worker"])
def test_samples_are_those_of_their_seeds(read, order):
    data = open_data(Rows(read))
    for batch in (BATCHES[index] for index in order):
        expected = describe_reading(read_plainly(batch, Rows(read)))
        seeds.seed_all(1)
        assert describe_reading(data.samples(batch)) == expected


@pytest.mark.parametrize("name", ["deterministic", "random"])
def test_only_the_first_batch_is_read_twice(name):
    rows = Rows(READERS[name])
    data = open_data(rows)
    for batch in BATCHES:
        data.samples(batch)
    assert rows.calls == 80


def test_a_tensor_dataset_is_read_as_one_batch():
    subset = Subset(TensorDataset(torch.rand(70, 3), torch.arange(70)), list(range(69, 9, -1)))
    expected = default_collate([subset[sample.row] for sample in BATCHES[1]])
    assert all(map(torch.equal, open_data(subset).try_read_tensors(BATCHES[1]), expected))


@pytest.mark.parametrize("shape, dtype, fits", [((20, 3), torch.float32, True), ((20, 4), torch.float32, False), ((20, 3), torch.int32, False)])
def test_a_batch_is_read_into_the_given_room_only_if_that_fits(shape, dtype, fits):
    inputs, room = torch.rand(60, 3), torch.zeros(shape, dtype=dtype)

    read, _ = open_data(TensorDataset(inputs, torch.arange(60))).try_read_tensors(BATCHES[1], room)

    assert torch.equal(read, inputs[20:40])
    assert (read is room, bool(room.any()), room.shape) == (fits, fits, shape)


def test_samples_of_two_datasets_are_not_read_as_one_batch():
    data = open_data(TensorDataset(torch.rand(60)), TensorDataset(torch.rand(60)))

    assert data.try_read_tensors([Reference(0, 1, 1), Reference(1, 1, 1)]) is None


def test_a_tensor_dataset_with_another_fingerprint_is_rejected():
    task = Given()
    task.datasets = [TensorDataset(torch.rand(60))]

    with pytest.raises(ValueError, match="other samples than when the run started"):
        TaskData(task, {"0": "8:60:other"}).try_read_tensors(BATCHES[0])


def test_a_subclass_with_its_own_reading_is_read_sample_by_sample():
    class Doubled(TensorDataset):
        def __getitem__(self, row):
            return 2 * self.tensors[0][row]

    assert open_data(Doubled(torch.rand(60))).try_read_tensors(BATCHES[0]) is None
