"""Modules whose buffers change in training: recorded trajectories, and comparisons with plain PyTorch."""

import json
import runpy
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import call, run_all, write_all
from torch.nn import functional as F

import starling

RECORDED = Path(__file__).parent / "recorded"
NET = """
import starling
import torch
from torch import nn
from torch.nn import functional as F

class Net(nn.Sequential):
    def __init__(self):
        super().__init__(nn.Linear(4, 5, bias=False), nn.BatchNorm1d(5), nn.Tanh(), nn.Linear(5, 3))
        self.register_buffer("constant", torch.tensor([2 ** 60 + 1]))

class Smoothed(nn.Linear):
    def __init__(self):
        super().__init__(4, 3)
        self.register_buffer("centre", torch.zeros(4))
        self.register_buffer("calls", torch.tensor(0), persistent=False)

    def forward(self, x):
        if self.training:
            self.centre, self.calls = 0.5 * self.centre + 0.5 * x.mean(0), self.calls + 1
        return super().forward(x - self.centre)

class Twice(starling.Algorithm):
    def client(self, f, x):
        y = x.clone()
        for batch in f.batches():
            g = f.gradient(y, batch)
            f.gradient(y + 1, batch)
            y -= f.rate * g
        return dict(dx=y - x)

class Loop(starling.Algorithm):
    def client(self, f, x):
        model = f.model(x).train()
        optimiser = torch.optim.SGD(model.parameters(), f.rate)
        for inputs, labels, _ in f.batches():
            optimiser.zero_grad()
            F.cross_entropy(model(inputs), labels.long()).backward()
            optimiser.step()
        return dict(dx=f.vector() - x)
"""
SAMPLES, STEPS, RATE = 301, 3, 0.3
LOCAL = {"steps": STEPS, "batch_size": "full", "learning_rate": RATE}
PERSONALISED = {"personalised": True}
TWO = {"source": "federated-npz", "path": "two.npz"}
FROZEN, FIXED = {"kind": "frozen"}, {"freeze_after": 1}


def experiment(kind="Net", model={}, **keys):
    return {
        "rounds": 2, "data": {"source": "federated-npz", "path": "data.npz"}, "participation": {"kind": "full"}, "local": LOCAL,
        "model": {"kind": kind, "init": {"path": f"{kind}.pt"}, **model}, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("buffers")
    (folder / "net.py").write_text(NET)
    torch.manual_seed(1)
    x, y = (2 * torch.randn(SAMPLES, 4) + 1).numpy(), np.arange(SAMPLES) % 3
    np.savez(folder / "data.npz", client0_X=x, client0_y=y, client0_test_X=x[:60], client0_test_y=y[:60])
    np.savez(folder / "two.npz", client0_X=x[:200], client0_y=y[:200], client1_X=x[200:] + 3, client1_y=y[200:])
    np.savez(folder / "W.npz", W=[[0.75, 0.5], [0.25, 0.5]])
    np.savez(folder / "single.npz", client0_X=x, client0_y=y, client1_X=x[:1], client1_y=y[:1])
    classes = runpy.run_path(str(folder / "net.py"))
    pretrained = classes["Net"]()
    pretrained(torch.randn(8, 4))
    torch.save(pretrained.state_dict(), folder / "Net.pt")
    torch.save(dict(pretrained.named_parameters()), folder / "parameters.pt")
    torch.save(classes["Smoothed"]().state_dict(), folder / "Smoothed.pt")
    return folder


@pytest.fixture(scope="module", params=[None, "python"], ids=["default", "python"])
def runs(home, request):
    l2 = {"regulariser": {"kind": "l2", "lambda": 0.1}}
    experiments = {
        "plain": experiment(),
        "smoothed": experiment("Smoothed"),
        "l2": experiment(model=l2),
        "frozen": experiment(model={"buffers": FROZEN}),
        "fixed": experiment(model={"buffers": FIXED}),
        "twice": experiment(algorithm={"name": "Twice"}),
        "twice-l2": experiment(model=l2, algorithm={"name": "Twice"}),
        "loop": experiment(algorithm={"name": "Loop"}),
        "loop-fixed": experiment(model={"buffers": FIXED}, algorithm={"name": "Loop"}),
        "epochs": experiment(local={"epochs": 2, "batch_size": 100, "learning_rate": RATE}),
        "compressed": experiment(compression={"up": {"kind": "top_k", "fraction": 0.1}, "down": {"kind": "qsgd"}}),
        "zeros": experiment(model={"init": "zeros"}, rounds=1),
        "ditto": experiment(algorithm={"name": "ditto", "personal_learning_rate": RATE}, evaluation=PERSONALISED),
        "tuned": experiment(evaluation={**PERSONALISED, "fine_tune": {"steps": STEPS, "learning_rate": RATE}}),
        "asynchronous": experiment(
            rounds=1, data=TWO, devices={"kind": "durations", "seconds": [1, 5]}, schedule={"kind": "asynchronous", "concurrency": 2}),
        "two": experiment(rounds=1, data=TWO, local={**LOCAL, "steps": 2 * STEPS}),
        "mean": experiment(rounds=1, data=TWO, algorithm={"name": "fedavg", "weighting": "uniform"}),
        "push": experiment(rounds=1, data=TWO, algorithm={"name": "sgp", "gossip_steps": 20}, topology={"kind": "matrix", "path": "W.npz"}),
        "edge-servers": experiment(data=TWO, hierarchy={"edge_servers": 2, "cloud_every": 2}),
    }
    for keys in experiments.values():
        keys["model"]["cpu_backend"] = request.param
    found = run_all(home, "net.py", experiments)
    assert ("native kernels" in found["plain"].notes) == (request.param is None)
    return found


def samples(home, name="client0", file="data.npz"):
    data = np.load(home / file)
    return torch.from_numpy(data[f"{name}_X"]), torch.from_numpy(data[f"{name}_y"])


def trained(home, steps, kind="Net", moving=None, weight_decay=0.0, file="data.npz"):
    """The module after full-batch steps in plain PyTorch, of which the first `moving` are in training mode."""
    module = runpy.run_path(str(home / "net.py"))[kind]()
    module.load_state_dict(torch.load(home / f"{kind}.pt"))
    optimiser, (x, y) = torch.optim.SGD(module.parameters(), RATE, weight_decay=weight_decay), samples(home, file=file)
    for step in range(steps):
        optimiser.zero_grad()
        F.cross_entropy(module.train(moving is None or step < moving)(x), y).backward()
        optimiser.step()
    return module.eval()


@pytest.mark.parametrize(
    ("name", "how"),
    [
        ("plain", {}), ("twice", {}), ("loop", {}), ("smoothed", {"kind": "Smoothed"}), ("l2", {"weight_decay": 0.1}),
        ("twice-l2", {"weight_decay": 0.1}), ("frozen", {"moving": 0}), ("fixed", {"moving": STEPS}), ("loop-fixed", {"moving": STEPS}),
    ],
)
def test_one_client_trains_and_saves_as_plain_pytorch(home, runs, name, how):
    module = trained(home, 2 * STEPS, **how)
    torch.testing.assert_close(runs[name].state_dict(), dict(module.state_dict()), atol=2e-6, rtol=1e-5)
    x, y = samples(home, "client0_test")
    assert runs[name]["test_loss"][-1] == pytest.approx(F.cross_entropy(module(x), y).item(), rel=1e-5)


def test_edge_servers_keep_their_own_buffers_until_the_cloud_averages_them(runs):
    torch.testing.assert_close(runs["edge-servers"].state_dict(), runs["two"].state_dict(), atol=2e-6, rtol=1e-5)
    assert runs["edge-servers"]["cloud_bytes_up"].tolist() == [0, runs["two"]["bytes_up"][0]]


def test_push_sum_weights_bring_buffers_to_their_unweighted_mean(runs):
    torch.testing.assert_close(runs["push"].state_dict(), runs["mean"].state_dict(), atol=2e-6, rtol=1e-5)


def test_a_last_batch_of_one_sample_is_left_out(runs):
    assert runs["epochs"].parameters["1.num_batches_tracked"] == 1 + 2 * 2 * (SAMPLES // 100)


def test_averaged_buffers_are_sent_uncompressed_and_frozen_ones_not_at_all(runs):
    d, b = 48, 11
    assert runs["plain"]["bytes_up"].tolist() == runs["fixed"]["bytes_down"].tolist() == [4 * d + 4 + 4 * b] * 2
    assert runs["frozen"]["bytes_up"].tolist() == [4 * d] * 2
    assert runs["compressed"].parameters["1.num_batches_tracked"] == 1 + 2 * STEPS
    assert 4 + 4 * b < runs["compressed"]["bytes_up"][0] < 4 + 4 * b + 2 * d


def test_zeros_leave_the_variances_at_one(runs):
    assert runs["zeros"].parameters["1.running_var"] == pytest.approx(np.full(5, 0.9 ** STEPS))


def test_one_of_two_concurrent_clients_moves_the_buffers_half_way(home, runs):
    first, own = trained(home, 0)[1], trained(home, STEPS, file="two.npz")[1]
    assert runs["asynchronous"].parameters["1.running_var"] == pytest.approx(((first.running_var + own.running_var) / 2).numpy(), rel=1e-5)
    assert runs["asynchronous"].parameters["1.num_batches_tracked"] == 2       # 2.5, rounded to even


def test_a_personal_model_gets_fresh_statistics(home, runs):
    theta, module = torch.from_numpy(np.load(runs["ditto"].path / "personal.npz")["theta"][0]), trained(home, 0)
    torch.nn.utils.vector_to_parameters(theta[:48], module.parameters())
    torch.optim.swa_utils.update_bn([samples(home)[0]], module)
    torch.testing.assert_close(theta[48:], torch.cat([buffer.reshape(-1).float() for buffer in module[1].buffers()]))
    assert runs["ditto"].parameters["1.num_batches_tracked"] == 1 + 2 * STEPS


def test_fine_tuning_moves_a_copy_of_the_buffers(home, runs):
    x, y = samples(home, "client0_test")
    loss = np.load(runs["tuned"].path / "personal_clients.npz")["personal_loss"][-1, 0]
    assert loss == pytest.approx(F.cross_entropy(trained(home, 3 * STEPS)(x), y).item(), rel=1e-5)
    assert runs["tuned"].hash == runs["plain"].hash


def test_a_run_continues_from_the_model_files_of_another(home, runs):
    files = {name: str(runs["plain"].path / f"model.{name}") for name in ("npz", "safetensors")}
    for run in run_all(home, "net.py", {name: experiment(model={"init": {"path": file}}) for name, file in files.items()}).values():
        torch.testing.assert_close(run.state_dict(), dict(trained(home, 4 * STEPS).state_dict()), atol=2e-6, rtol=1e-5)


def test_what_cannot_be_computed_correctly_is_rejected_with_its_key(home):
    rejected = {
        "local.privacy: training changes the buffer 1.running_mean": {
            "local": {**LOCAL, "batch_size": 10, "privacy": {"kind": "dp_sgd", "clip": 1, "noise_multiplier": 1, "delta": 1e-5}}},
        "local.batch_size: BatchNorm needs at least two": {"local": {**LOCAL, "batch_size": 1}},
        "data: client 1 has one training sample": {"data": {"source": "federated-npz", "path": "single.npz"}},
        "local.curriculum: client 0 starts with one sample": {"local": {**LOCAL, "curriculum": {"pacing": {"b": 0.001}}}},
        "aggregation: the module's buffers are averaged": {
            "aggregation": {"kind": "median"}, "algorithm": {"name": "fedavg", "weighting": "uniform"}},
        "secure_aggregation: the module's averaged buffers": {"data": {"source": "federated-npz", "path": "two.npz"}, "secure_aggregation": {}},
        "lacks the buffers": {"model": {"kind": "Net", "init": {"path": "parameters.pt"}}},
    }
    files = write_all(home, {f"bad{i}": {**experiment(), **keys} for i, keys in enumerate(rejected.values())})
    code, output = call("run", "net.py", *files, cwd=home)
    assert code == 2
    assert [message for message in rejected if message not in " ".join(output.split())] == [], output


@pytest.mark.parametrize("backend", ["native", "python"])
@pytest.mark.parametrize("names", [["b1-fedavg-weighted"], ["b1-dfedavg", "b1-fedbn", "b1-fedsam", "b1-silobn"]], ids=["cnn", "mlp"])
def test_recorded_trajectories_are_met(folder, names, backend):
    assert len({(RECORDED / name / "net.py").read_text() for name in names}) == 1
    files = [RECORDED / name / "experiment.yaml" for name in names]
    code, output = call("run", RECORDED / names[0] / "net.py", *files, "--out", folder, "--set", f"model.cpu_backend={backend}")
    assert code == 0, output
    for name in names:
        run, expected = starling.load(next((folder / name).iterdir())), np.load(RECORDED / name / "expected.npz")
        tolerance, rows = json.loads((RECORDED / name / "tolerance.json").read_text()), expected["rounds"] - 1
        assert np.abs(np.load(run.path / "trajectory.npz")["params"][rows] - expected["params"]).max() <= tolerance["atol"]
        assert run["train_loss"] == pytest.approx(expected["train_loss"], rel=1e-4)
        for column in ("bytes_up", "bytes_down"):
            assert run[column].tolist() == expected[f"metric_{column}"].tolist()
        for array, atol in tolerance.get("state", {}).items():
            assert np.abs(np.load(run.path / "state.npz")[array][rows] - expected[f"state_at_{array}"]).max() <= atol
