"""The local steps of a module that stays in Python have the bits of a plain PyTorch loop, and algorithms get their batches in windows."""

import copy
import runpy
import zlib

import numpy as np
import pytest
import torch
from conftest import probe, run_all
from torch.nn import functional as F

from starling._model.placement import Placement

NET = """
import starling
import torch
from torch import nn

class Plain(nn.Sequential):
    def __init__(self):
        super().__init__(nn.Linear(16, 16), nn.ReLU(), nn.Linear(16, 16), nn.ReLU(), nn.Linear(16, 4))
        self[2].weight = self[0].weight
        self.unused = nn.Parameter(torch.tensor([-0.0, 0.0, 1.0, -1.0] * 4))

# The seed of the masks depends on every bit of the parameters, including the sign of a zero.
class Dropping(Plain):
    def __init__(self):
        super().__init__()
        self[3] = nn.Dropout()

class Pruned(Dropping):
    def forward(self, x):
        self[0].weight.data[0] = 0
        return super().forward(x)

class PrunedInTrain(Dropping):
    def train(self, mode=True):
        self[0].weight.data[0] = 0
        return super().train(mode)

class Moved(Dropping):
    def forward(self, x):
        self[0].weight.data = self[0].weight.data.clone()
        return super().forward(x)

class Sparse(Dropping):
    def forward(self, x):
        return super().forward(x + nn.functional.embedding(x.argmax(1), self.table, sparse=True))

def sparse():
    module = Sparse()
    module.table = nn.Parameter(torch.randn(16, 16))
    return module

class Penalised(Dropping):
    def forward(self, x):
        if self[0].weight.grad is not None:
            self[0].weight.grad.data.add_(0.01)
        return super().forward(x)

class AsTask(starling.Task):
    def model(self): return Plain()
    def data(self, train): return list(zip(*torch.load("data.pt")))[::1 if train else -1]

def normed(): return nn.Sequential(nn.BatchNorm1d(16), Dropping())

class Reader(starling.Algorithm):
    def client(self, f, x):
        kept = list(f.batches())
        ahead = f.batches()
        for _ in range(200):
            next(ahead).inputs.zero_()
        pairs = list(zip(f.batches(), ahead))
        seen = [tuple(batch) for batch in [*kept, *sum(pairs, ())]]
        torch.save((seen, f._requests._areas.by_purpose["samples"].size), "seen.pt")
        return dict(dx=0 * x)
"""
# Steps 1, 2 and 4 are checked for hidden state. In the others, the gradient overwrites the parameters.
SAMPLES, STEPS, BATCH, RATE = 1000, 6, 16, 0.1
# A module, the weight decay, and the weight of the proximal term.
CASES = {
    "plain": ("Plain", 0, 0), "dropout": ("Dropping", 0, 0), "decay": ("Dropping", 0.01, 0), "proximal": ("Dropping", 0.01, 0.3),
    "pruned": ("Pruned", 0, 0), "pruned-in-train": ("PrunedInTrain", 0, 0), "normed": ("normed", 0.01, 0),
    "moved": ("Moved", 0, 0), "sparse": ("sparse", 0, 0), "penalised": ("Penalised", 0, 0), "task": ("Plain", 0.01, 0),
}
X = torch.randn(SAMPLES, 16, generator=torch.Generator().manual_seed(0))
Y = X[:, :4].argmax(1)


def create_module(folder, kind):
    torch.manual_seed(1)
    return runpy.run_path(str(folder / "net.py"))[kind]()


def describe_run(kind, algorithm, **local):
    return {
        "rounds": 1, "data": {"source": "federated-npz", "path": "data.npz"}, "participation": {"kind": "full"},
        "model": {"kind": kind, "init": {"path": f"{kind}.pt"}, "cpu_backend": "python"}, "algorithm": algorithm,
        "local": {"steps": STEPS, "batch_size": BATCH, "learning_rate": RATE, "shuffle": False, **local},
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("steps")
    (folder / "net.py").write_text(NET)
    np.savez(folder / "data.npz", client0_X=X.numpy(), client0_y=Y.numpy(), test_X=X[:8].numpy(), test_y=Y[:8].numpy())
    torch.save((X[:STEPS * BATCH], Y[:STEPS * BATCH]), folder / "data.pt")
    for kind, _, _ in CASES.values():
        torch.save(create_module(folder, kind).state_dict(), folder / f"{kind}.pt")
    return folder


@pytest.fixture(scope="module")
def runs(home):
    experiments = {"reader": describe_run("Plain", {"name": "Reader"}, steps=220, batch_size=600)}
    for name, (kind, decay, mu) in CASES.items():
        algorithm = {"name": "fedprox", "mu": mu} if mu else {"name": "fedavg"}
        experiments[name] = describe_run(kind, {**algorithm, "weighting": "uniform"}, weight_decay=decay)
    torch.save(dict(create_module(home, "Plain").named_parameters()), home / "task.pt")
    experiments["task"]["model"].update(kind="AsTask", init={"path": "task.pt"})
    experiments["task"]["data"] = {"source": "AsTask", "clients": 1}
    return run_all(home, "net.py", experiments)


@pytest.fixture
def one_thread():
    threads = torch.get_num_threads()
    torch.set_num_threads(1)
    yield
    torch.set_num_threads(threads)


def compute_gradients(module, inputs, labels):
    """Uses a copy, because Starling discards what a module does to its own parameters."""
    used = copy.deepcopy(module).train()
    torch.manual_seed(zlib.crc32(b"".join(part.detach().numpy().tobytes() for part in [*used.parameters(), inputs])))
    for p in used.parameters():
        p.grad = torch.zeros_like(p)
    F.cross_entropy(used(inputs), labels).backward()
    return [p.grad for p in used.parameters()]


@pytest.mark.parametrize("name", CASES)
def test_local_steps_have_the_bits_of_a_plain_loop(home, runs, one_thread, name):
    kind, decay, mu = CASES[name]
    start = create_module(home, kind)
    module = copy.deepcopy(start)
    for inputs, labels in zip(X.split(BATCH)[:STEPS], Y.split(BATCH)):
        for y, x, g in zip(module.parameters(), start.parameters(), compute_gradients(module, inputs, labels)):
            y.data -= RATE * (g + decay * y.data + mu * (y.data - x.data))

    saved = runs[name].state_dict()
    for (key, y), x in zip(module.named_parameters(), start.parameters()):
        assert torch.equal(saved[key], x + (y - x)), key


def test_a_gradient_that_overwrites_the_parameters_has_no_negative_zero():
    module = torch.nn.Linear(2, 1)
    memory = Placement(module)
    memory.place(torch.ones(3), torch.ones(3))
    module.weight.grad = torch.tensor([[-0.0, -2.0]])

    memory.move_gradients(memory.flat)

    assert str(memory.flat.tolist()) == "[0.0, -2.0, 0.0]"


def test_batches_stay_valid_and_can_be_iterated_side_by_side_in_bounded_memory(home, runs):
    seen, shared_numbers = torch.load(home / "seen.pt")

    assert [number for _, _, number in seen] == [*range(220), *(step + lead for step in range(20) for lead in (0, 200))]
    for inputs, labels, number in seen:
        assert torch.equal(inputs, X.split(600)[number % 2])
        assert torch.equal(labels.long(), Y.split(600)[number % 2])
    assert shared_numbers <= 1 << 20 < 110 * X.numel()


@pytest.mark.parametrize(("layer", "takes_crc"), [("ReLU", False), ("Dropout", True), ("RReLU", True)])
def test_the_engine_computes_the_crc_only_for_a_random_module(plug_in, folder, layer, takes_crc):
    program = plug_in(f"from torch import nn\ndef Net(): return nn.Sequential(nn.Flatten(), nn.Linear(64, 10), nn.{layer}())")

    report = probe(program, folder)

    assert report["takes_crc"] == takes_crc
    assert report["traits"]["leaves_gradients"]
