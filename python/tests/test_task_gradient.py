"""A worker's gradient of a task, as the engine asks for it through shared memory, against plain PyTorch."""

from types import SimpleNamespace

import pytest
import torch
from torch import nn
from torch.nn.functional import cross_entropy
from torch.utils.data import TensorDataset

from starling import Task
from starling._protocol.connection import Arena
from starling._protocol.shared_core import SharedCore
from starling._task.task_network import TaskNetwork, TaskTraits, base_hash
from starling._worker.model_calls import Worker

INPUTS = torch.randn(12, 4, generator=torch.Generator().manual_seed(1))
LABELS = torch.arange(12) % 3
DESCRIPTION = {"task": {"seed": 1, "fingerprints": {}}, "told": {"classes": 3}, "buffers": "auto", "loss": "cross_entropy"}


class Linear(Task):
    def model(self):
        return nn.Linear(4, 3)

    def data(self, train):
        return TensorDataset(INPUTS, LABELS)


class NearOverflow(Linear):
    micro_batch = 2

    def loss(self, model, batch):
        return (0 * model(batch[0]).sum() + 60000).half()


class Infinite(Linear):
    def loss(self, model, batch):
        return model(batch[0]).sum() + float("inf")


def resize(arena, vectors):
    arena.arena(1000, vectors)
    arena.close()


def start_worker(task):
    arena = Arena()
    worker = Worker(None, SimpleNamespace(core=SharedCore()), arena)
    arena.on_resize = worker.place
    network = TaskNetwork(task, DESCRIPTION)
    network.adopt(TaskTraits(base=base_hash(network.untrained, [])))
    worker.use_network(network, DESCRIPTION)
    resize(arena, vectors=2)
    return worker, arena


def ask_gradient(worker, arena, rows, scale):
    worker.vector(0).copy_(worker.own.start)
    fields = torch.tensor([[0.0, 0, row, 0, row] for row in rows]).flatten()
    worker.view_memory(arena.vectors * worker.dim, len(fields)).copy_(fields)
    place = worker.gradient(len(rows), scale, False, None, None, None)
    return None if place is None else worker.vector(place).clone()


def compute_plainly(start, rows):
    x = start.clone().requires_grad_()
    cross_entropy(nn.functional.linear(INPUTS[rows], x[:12].view(3, 4), x[12:]), LABELS[rows]).backward()
    return x.grad


@pytest.mark.parametrize("vectors", [2, 3])
def test_each_step_reads_its_own_batch_also_in_new_shared_memory(vectors):
    worker, arena = start_worker(Linear())
    batches = [[0, 1, 2, 3], [4, 5, 6, 7], [8, 9, 10, 11], [1, 7]]

    gradients = [ask_gradient(worker, arena, rows, 1 / len(rows)) for rows in batches[:2]]
    resize(arena, vectors)
    gradients += [ask_gradient(worker, arena, rows, 1 / len(rows)) for rows in batches[2:]]

    torch.testing.assert_close(gradients, [compute_plainly(worker.own.start, rows) for rows in batches])


def test_finite_losses_of_micro_batches_do_not_overflow_their_own_type():
    assert ask_gradient(*start_worker(NearOverflow()), [0, 1, 2, 3], scale=0.5) is not None


def test_an_infinite_loss_gives_no_gradient():
    assert ask_gradient(*start_worker(Infinite()), [0, 1], scale=0.5) is None
