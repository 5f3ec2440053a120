"""Compressors with state, further batches, and what the server of a Python algorithm knows."""

import shutil
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import ROOT, call, run_all, write_all
from test_components import named, read_trajectory, task
from test_logging import assert_same_on_server, read_cells
from test_served_code import succeed
from torch.nn import functional as F

PLUG_IN = Path(__file__).with_name("own_interface.py")
EXAMPLE = ROOT / "examples" / "python" / "powersgd.py"
SGD = {"steps": 1, "batch_size": "full", "learning_rate": 0.5}
BASE = {
    "rounds": 4, "data": {"source": "federated-npz", "path": "clients.npz"}, "model": {"kind": "linear"}, "local": SGD,
    "participation": {"kind": "full"}, "output": {"trajectory": True},
}
RING = {"topology": {"kind": "ring"}}
SOME = {"participation": {"kind": "uniform", "count": 2}}
IN_PYTHON = {"model": {"kind": "normed", "cpu_backend": "python"}}
POWER = {"compression": {"up": {"kind": "PowerSGD", "rank": 1, "error_feedback": True}}, **SOME, **named("Weighted")}
COUNTING = {"compression": {"up": {"kind": "Counting"}}}
SENDERS = {"fedavg": {}, "fedau": {}, "fedspeed": {}, "econtrol": {}, "Once": {}, "Packing": RING, "choco_sgd": RING}
MODELS = {"built-in": {}, "module": IN_PYTHON, "task": task("Blobs"), "optimiser": task("OwnOptimiser")}
DRAWS = [(model, name) for model in MODELS for name in ("Twice", "Interleaved") if (model, name) != ("optimiser", "Interleaved")]


def take_steps(steps):
    return {"rounds": 2, "local": {**SGD, "steps": steps, "batch_size": 8}}


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("interface")
    shutil.copy(PLUG_IN, folder)
    shutil.copy(EXAMPLE, folder)
    random = np.random.default_rng(0)
    arrays = {}
    for client in range(3):
        arrays[f"client{client}_y"] = y = random.integers(4, size=20 + 8 * client)
        arrays[f"client{client}_X"] = (3 * np.eye(4)[y] + random.normal(size=(len(y), 4))).astype(np.float32)
    np.savez(folder / "clients.npz", **arrays)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    experiments = {
        "known": {"compression": {"up": {**POWER["compression"]["up"], "kind": "KnownStart"}}, **named("fedavg", weighting="uniform")},
        "start": named("Still"),
        "power": POWER, "power-short": {**POWER, "rounds": 2}, "power-parallel": {**POWER, "parallelism": 2},
        "weighted": {**named("Weighted"), **SOME}, "weighted-built-in": SOME,
        "probing": {**named("Probing"), "model": {"kind": "normed"}, **take_steps(4)},
        **{f"counting-{name}": {**named(name), **COUNTING, **keys} for name, keys in SENDERS.items()},
        **{f"{model}-Once": {**keys, **named("Once"), **take_steps(4)} for model, keys in MODELS.items()},
        **{f"{model}-{name}": {**MODELS[model], **named(name), **take_steps(2)} for model, name in DRAWS},
    }
    experiments["counting-choco_sgd"].update(named("choco_sgd", consensus_step=0.3))
    experiments["counting-econtrol"].update(named("econtrol", eta=0.1, start="compressed"))
    return run_all(home, PLUG_IN.name, {name: {**BASE, **keys} for name, keys in experiments.items()})


def train_powersgd(x, data, is_warm):
    starts = [torch.randn(4, 1, generator=torch.Generator().manual_seed(0))] * 3
    errors = [0] * 3
    for _ in range(BASE["rounds"]):
        x = x.detach().requires_grad_()
        updates = []
        for client in range(3):
            inputs, labels = (torch.tensor(data[f"client{client}_{name}"]) for name in "Xy")
            [gradient] = torch.autograd.grad(F.cross_entropy(F.linear(inputs, x[:16].view(4, 4), x[16:]), labels), x)
            m = errors[client] - 0.5 * gradient[:16].view(4, 4)
            p = F.normalize(m @ starts[client], dim=0)
            q = m.T @ p
            errors[client] = m - p @ q.T
            if is_warm:
                starts[client] = q
            updates.append(torch.cat([(p @ q.T).flatten(), -0.5 * gradient[16:]]))
        x = x + torch.stack(updates).mean(0)
    return x.detach().numpy()


def test_powersgd_matches_a_plain_loop(runs, home):
    trajectory = read_trajectory(runs["known"])
    start = torch.tensor(read_trajectory(runs["start"])[0])
    warm, cold = (train_powersgd(start, np.load(home / "clients.npz"), is_warm) for is_warm in (True, False))
    assert np.abs(trajectory[-1] - warm).max() < 1e-5
    assert np.abs(trajectory[-1] - cold).max() > 1e-2
    assert runs["known"]["bytes_up"].tolist() == [3 * 4 * (4 + 4 + 4)] * 4


def test_the_documented_powersgd_is_the_tested_one():
    assert f"(../../{EXAMPLE.relative_to(ROOT).as_posix()})" in (ROOT / "docs/guides/python.md").read_text()


def test_powersgd_has_one_hash_with_two_workers_and_after_resume(runs, home):
    assert runs["power"].hash == runs["power-parallel"].hash
    assert runs["power"].hash in succeed("resume", home / PLUG_IN.name, runs["power-short"].path, "--rounds", 4, "--json")
    assert read_cells(runs["power-short"].path) == read_cells(runs["power"].path)


def test_a_server_computes_the_same(runs, home, monkeypatch):
    monkeypatch.chdir(home)
    assert_same_on_server(PLUG_IN.name, {"power": runs["power"]})


@pytest.mark.parametrize("name", SENDERS)
def test_state_that_decode_does_not_name_is_kept_but_not_sent(runs, name):
    messages = 6 if SENDERS[name] else 3
    assert runs[f"counting-{name}"]["bytes_up"][-1] == messages * (2 * 20 + 8)


@pytest.mark.parametrize("model, name", DRAWS)
def test_two_draws_equal_twice_the_steps(runs, model, name):
    assert np.abs(read_trajectory(runs[f"{model}-{name}"]) - read_trajectory(runs[f"{model}-Once"])).max() < 1e-5
    # The gradients of a task's own training are declared, not counted.
    if model != "optimiser":
        assert np.array_equal(runs[f"{model}-{name}"]["gradients"], runs[f"{model}-Once"]["gradients"])


def test_the_server_knows_the_sample_counts_and_init_the_number_of_clients(runs):
    assert np.abs(read_trajectory(runs["weighted"]) - read_trajectory(runs["weighted-built-in"])).max() < 1e-5
    assert runs["weighted"]["length"][-1] == 3


def test_the_servers_module_has_the_averaged_buffers_and_leaves_no_trace(runs):
    state = runs["probing"].state_dict()
    statistics = [state[f"2.{name}"] for name in ("running_mean", "running_var", "weight", "bias")]
    hidden = F.batch_norm(F.linear(torch.ones(1, 4), state["1.weight"]), *statistics).tanh()
    assert runs["probing"]["score"][-1] == pytest.approx(float(F.linear(hidden, state["4.weight"], state["4.bias"])[0, 0]), abs=1e-6)
    assert runs["probing"].hash == runs["module-Once"].hash


def test_the_downlink_rejects_state_before_the_run(home):
    files = write_all(home, {"down": {**BASE, "compression": {"down": {"kind": "PowerSGD"}}}})
    code, output = call("run", PLUG_IN.name, *files, cwd=home)
    assert code == 2 and "compression.down: only clients keep a compressor's state" in output, output


def test_unsupported_uses_are_errors(home):
    cases = {
        "t.model needs a whole module": named("Probing"),
        "draw is -1, but must be": named("Backwards"),
        "this algorithm cannot keep a compressor's state": {**named("beer", consensus_step=0.3), **RING, **COUNTING},
    }
    files = write_all(home, {f"wrong{i}": {**BASE, **keys} for i, keys in enumerate(cases.values())})
    code, output = call("run", PLUG_IN.name, *files, cwd=home)
    assert code != 0 and [message for message in cases if message not in output] == [], output
