"""The worker's side of the engine's references to samples."""

import pickle

import torch

from starling._data.references import Reference, find_datasets, list_rows, references

LARGEST = (1 << 24) - 1
FIELDS = [[0, 0, 7, 0, 7], [3, 127, LARGEST, LARGEST, LARGEST], [2, 1, 0, 1, 1]]
DECODED = [Reference(0, 7, 7), Reference(3, 2**31 - 1, 2**48 - 1), Reference(2, 2**24, 2**24 + 1)]


def test_every_way_to_read_references_gives_the_same_python_integers():
    samples = references(torch.tensor(FIELDS, dtype=torch.float32))

    assert list(samples) == [samples[i] for i in range(len(samples))] == DECODED
    assert list(samples[1:]) == list(pickle.loads(pickle.dumps(samples)))[1:] == DECODED[1:]
    assert list_rows(samples) == list_rows(DECODED) == [7, 2**31 - 1, 2**24]
    assert find_datasets(samples) == find_datasets(DECODED) == {0, 2, 3}
    assert {type(number) for number in [*samples[-1], *next(iter(samples))]} == {int}


def test_references_keep_their_values_when_the_engine_writes_the_next_batch():
    memory = torch.tensor(FIELDS, dtype=torch.float32)
    first, repeated = references(memory), references(memory)
    memory[2, 4] = 2

    assert first == repeated != references(memory)
    assert list(first) == DECODED
