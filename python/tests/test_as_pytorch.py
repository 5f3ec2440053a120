"""A module trains, is saved and is loaded as in plain PyTorch."""

import runpy
import shutil
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import call, run_all, write_all
from torch.nn import functional as F

from starling._common import tensors

NET = """
import random
import starling
import torch
from torch import nn
from torch.nn import functional as F
from torch.utils.data import Dataset

class Plain(nn.Linear):
    def __init__(self, bias=True, lambda_=0.5):
        super().__init__(4, 3, bias)

def with_loss(loss):
    module = Plain()
    module.loss = loss
    return module

def mean(): return with_loss(nn.CrossEntropyLoss(label_smoothing=0.1))
def weighted(): return with_loss(nn.CrossEntropyLoss(torch.tensor([1.0, 5.0, 0.2])))
def ignoring(): return with_loss(nn.CrossEntropyLoss(ignore_index=1))
def each(): return with_loss(nn.CrossEntropyLoss(reduction="none"))
def normed(): return nn.Sequential(nn.Linear(4, 5), nn.BatchNorm1d(5, track_running_stats=False), nn.Linear(5, 3))
def mlp(): return Plain()

class Whole(nn.Module):
    def __init__(self):
        super().__init__()
        self.a, self.b, self.norm, self.out = nn.Linear(4, 4), nn.Linear(4, 4), nn.BatchNorm1d(4), nn.Linear(4, 3)
        self.b.weight = self.a.weight
        self.register_buffer("turn", torch.randn(4, 4).t())
        self.register_buffer("large", torch.tensor([2 ** 60 + 1]))
        self.register_buffer("mask", torch.tensor([0, float("-inf")], dtype=torch.bfloat16))
        self.register_buffer("flags", torch.tensor([True, False]))
        self.register_buffer("exact", torch.tensor(0.1, dtype=torch.float64))
        self.register_buffer("cache", torch.ones(1), persistent=False)

    def train(self, mode=True):
        return super().train(False)

    def forward(self, x):
        return self.out(self.norm(self.b(self.a(x @ self.turn).tanh())))

class Spare(Plain):
    def __init__(self):
        super().__init__()
        self.spare = nn.Linear(2, 2)

class Block(nn.Module):
    def __init__(self, config: dict): pass

class Loop(starling.Algorithm):
    how: str = "to"

    def client(self, f, x):
        model = f.model(x).to(torch.float64) if self.how == "to" else f.model(x)
        for inputs, labels, _ in f.batches():
            model.zero_grad()
            F.cross_entropy(model(inputs.to(model.weight.dtype)), labels.long()).backward()
            for p in model.parameters():
                p.data = p.data - f.rate * p.grad
        return dict(dx=f.vector() - x)

class Noisy(starling.Algorithm):
    def server(self, t, x, *, dx):
        return dict(x=x + dx + 0.01 * torch.randn_like(x) + 0.01 * random.random())

class Data(Dataset):
    def __init__(self, count, transform=None, augment=False):
        self.x = torch.rand(count, 4) + random.random()
    def __len__(self): return len(self.x)
    def __getitem__(self, i): return self.x[i].flip(0), i % 3

class Jittered(Data):
    def __getitem__(self, i): return self.x[i] + random.random(), i % 3
"""
STEPS, RATE = 3, 0.5
TRAINED = ["mean", "weighted", "ignoring", "each", "normed", "Whole"]
KEYS = {
    "rounds": 1, "data": {"source": "federated-npz", "path": "data.npz"}, "participation": {"kind": "full"},
    "local": {"steps": STEPS, "batch_size": "full", "learning_rate": RATE},
}


def starting(kind, file=None, backend=None, **keys):
    return {**KEYS, "model": {"kind": kind, "init": {"path": file or f"{kind}.pt"}, "cpu_backend": backend}, **keys}


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    """A folder with the plug-in, a state dict of each module, and 600 samples that are sorted by class."""
    folder = tmp_path_factory.mktemp("pytorch")
    (folder / "net.py").write_text(NET)
    y = np.arange(600) // 200
    x = (np.random.default_rng(0).normal(size=(600, 4)) + y[:, None]).astype("f")
    np.savez(folder / "data.npz", client0_X=x, client0_y=y, test_X=x[::2], test_y=y[::2])
    for kind in [*TRAINED, "Plain"]:
        torch.manual_seed(1)
        module = create(folder, kind)
        if kind == "Whole":
            module.norm.running_mean.fill_(0.5)
            module.large += 2
        torch.save(module.state_dict(), folder / f"{kind}.pt")
    state = torch.load(folder / "Whole.pt")
    torch.save({"epoch": 1, "model": {f"module.{name}": value for name, value in state.items()}}, folder / "wrapped.pt")
    tensors.write(folder / "one-name.safetensors", {name: value for name, value in state.items() if name != "a.weight"})
    torch.save({name: value for name, value in state.items() if "running" not in name}, folder / "lacking.pt")
    torch.save({**state, "b.weight": state["b.weight"] + 1}, folder / "untied.pt")
    return folder


def create(folder, kind):
    return runpy.run_path(str(folder / "net.py"))[kind]()


@pytest.fixture(scope="module")
def runs(home):
    noisy = {**KEYS, "model": {"kind": "Plain"}, "data": {"source": "Data", "count": 30, "clients": 2}, "algorithm": {"name": "Noisy"}}
    return run_all(home, "net.py", {
        "noisy": noisy,
        **{kind: starting(kind) for kind in [*TRAINED, "Plain"]},
        **{f"{kind}-python": starting(kind, backend="python") for kind in ("normed", "Whole")},
        **{f"loop-{how}": starting("Plain", algorithm={"name": "Loop", "how": how}) for how in ("to", "data")},
        **{name: starting("Whole", name) for name in ("wrapped.pt", "one-name.safetensors")},
        "spare": {**KEYS, "model": {"kind": "Spare"}, "local": {**KEYS["local"], "weight_decay": 0.1}},
        "shadowed": {**KEYS, "model": {"kind": "mlp"}},
        "noisy-again": noisy,
    })


@pytest.mark.parametrize(("name", "kind"), [
    *zip(TRAINED, TRAINED), ("normed-python", "normed"), ("Whole-python", "Whole"), ("loop-to", "Plain"), ("loop-data", "Plain"),
])
def test_the_saved_model_and_the_losses_are_those_of_sgd_in_pytorch(home, runs, name, kind):
    module, data = create(home, kind), {key: torch.tensor(array) for key, array in np.load(home / "data.npz").items()}
    module.load_state_dict(torch.load(home / f"{kind}.pt"))
    loss, optimizer = getattr(module, "loss", F.cross_entropy), torch.optim.SGD(module.train().parameters(), RATE)
    for _ in range(STEPS):
        optimizer.zero_grad()
        loss(module(data["client0_X"]), data["client0_y"]).mean().backward()
        optimizer.step()
    saved = create(home, kind)
    saved.load_state_dict(runs[name].state_dict(), strict=True)
    torch.testing.assert_close(saved.state_dict(), module.state_dict(), rtol=0, atol=1e-5)
    for column, part in ("train_loss", "client0"), ("test_loss", "test"):
        expected = loss(module.eval()(data[f"{part}_X"]), data[f"{part}_y"]).mean().item()
        assert runs[name][column][-1] == pytest.approx(expected, abs=1e-5)


def test_buffers_keep_their_types_and_every_bit(home, runs):
    start, saved = torch.load(home / "Whole.pt"), runs["Whole"].state_dict()
    for name in "turn", "large", "mask", "flags", "exact", "norm.running_mean", "norm.num_batches_tracked":
        assert saved[name].dtype == start[name].dtype and torch.equal(saved[name], start[name])
    assert runs["Whole"].parameters["large"].tolist() == [2 ** 60 + 3] and runs["Whole"].parameters["mask"].tolist() == [0, -np.inf]
    assert runs["Whole"].hash == runs["wrapped.pt"].hash == runs["one-name.safetensors"].hash


def test_only_runs_that_earlier_versions_got_wrong_are_marked(runs):
    marked = [name for name, run in runs.items() if "python_semantics: 2" in (run.path / "experiment.yaml").read_text()]
    assert marked == ["mean", "weighted", "ignoring"]
    assert "python_semantics: 3" in (runs["normed"].path / "experiment.yaml").read_text()


def test_random_numbers_of_a_dataset_and_a_server_repeat(runs):
    assert runs["noisy"].hash == runs["noisy-again"].hash


def test_what_differs_from_pytorch_gets_a_note(runs):
    assert "the argument augment of Data keeps its default" in runs["noisy"].notes
    assert "weight decay also shrinks parameters that get no gradient, such as spare.weight" in runs["spare"].notes


def test_a_function_replaces_the_built_in_model_of_its_name(runs):
    assert type(runs["shadowed"].model()).__name__ == "Plain"


def test_what_would_give_a_wrong_result_is_rejected(home, runs):
    external = {"source": "federated-npz", "path": "data.npz", "external_clients": 1}
    experiments = {
        "Jittered returns different samples each time it is read": {
            **KEYS, "model": {"kind": "Plain"}, "data": {"source": "Jittered", "count": 30, "clients": 2}},
        "lacks the buffers 'norm.running_mean', 'norm.running_var'": starting("Whole", "lacking.pt"),
        "'b.weight' and 'a.weight' differ, but the module ties them": starting("Whole", "untied.pt"),
        "has no buffers, but that run trained with another 'turn'": {**KEYS, "model": {"kind": "Whole", "init": {"run": str(runs["Whole"].path)}}},
        "device: 'cuda:99' is not available: PyTorch": starting("Plain", device="cuda:99"),
        "model.kind: net.py: Block requires config": {**KEYS, "model": {"kind": "Block"}},
    }
    files = write_all(home, {f"bad{number}": keys for number, keys in enumerate(experiments.values())})
    code, output = call("run", "net.py", *files, "--out", "rejected", cwd=home)
    assert code == 2 and [message for message in experiments if message not in output] == [], output
    assert not (home / "rejected").exists()
    code, output = call("plan", "net.py", *write_all(home, {"external": starting("Whole", data=external)}), cwd=home)
    assert code == 2 and "which external clients do not receive" in output, output


@pytest.mark.parametrize(("name", "note"), [("mean", "a mean loss is taken for a sum"), ("moved", "may have been corrected since")])
def test_a_faulty_run_of_an_earlier_version_differs_with_a_note(tmp_path, name, note):
    run = shutil.copytree(Path(__file__).parent / "stored" / "24b43fd5" / name, tmp_path / name)

    code, output = call("verify", run / "inputs" / "net.py", run)

    assert code == 1 and "differs" in output and note in output, output
