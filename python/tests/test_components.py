"""Gossip algorithms, topologies, compressors, participation and tensors of any shape in Python, against built-in ones and plain loops."""

import json
import re
import shutil
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import ROOT, call, run_all, write_all
from test_served_code import Server
from torch.nn import functional as F

import starling as package

PLUG_IN = Path(__file__).with_name("own_components.py")
SGD = {"steps": 2, "batch_size": 16, "learning_rate": 0.1}
BASE = {
    "rounds": 3, "data": {"source": "digits", "clients": 6, "partition": {"kind": "dirichlet", "alpha": 1}}, "model": {"kind": "linear"},
    "local": SGD, "participation": {"kind": "full"}, "output": {"trajectory": True},
}
RING = {"topology": {"kind": "ring"}}
ONE_STEP = {"local": {**SGD, "steps": 1}}
ADAM = {"local": {**SGD, "learning_rate": 0.01, "optimizer": {"kind": "adam", "keep_state": True}}}
KEPT_MOMENTUM = {"local": {**SGD, "optimizer": {"kind": "momentum", "keep_state": True}}}
NORMED = {"model": {"kind": "normed", "cpu_backend": "python"}}
FEDBN = {"model": {**NORMED["model"], "parts": {"personal": "2.*"}}}
FEDPROTO = {
    "data": {"source": "federated-npz", "path": "clients.npz"}, "model": {"kind": "net", "width": 5}, "algorithm": {"name": "FedProto"},
    "local": {**SGD, "batch_size": "full", "learning_rate": 0.5}, "evaluation": {"personalised": True},
}


def named(name, **options):
    return {"algorithm": {"name": name, **options}}


def top(kind, direction="up"):
    return {"compression": {direction: {"kind": kind, "k": 10}}}


def task(name):
    return {"data": {"source": name, "clients": 3}, "model": {"kind": name, "cpu_backend": "python"}}


CHOCO = {**named("choco_sgd", consensus_step=0.3), **top("top_k")}
# The common keys, those with Python classes, and their built-in equivalents.
PAIRS = {
    "dfedsam": (RING, named("DFedSam", rho=0.1), named("dfedsam", rho=0.1)),
    "dfedsam-varying": (
        {}, {**named("DFedSam", phases=3), "topology": {"kind": "Chords"}},
        {**named("dfedsam", gossip_steps=3), "topology": {"kind": "sequence", "path": "chords.csv"}}),
    "choco": (RING, {**named("Choco"), **top("top_k")}, CHOCO),
    "choco-task": ({**RING, **task("Blobs")}, {**named("Choco"), **top("TopK")}, CHOCO),
    "buffers": (NORMED, {**named("Mixer"), "topology": {"kind": "Ring"}}, {**named("dfedavg"), **RING}),
    "momentum": ({**NORMED, **RING, "local": {**SGD, "momentum": 0.9}}, named("Mixer"), named("dfedavg")),
    "kept-optimiser": ({**NORMED, **RING, **KEPT_MOMENTUM}, named("Mixer"), named("dfedavg")),
    "own-optimiser": ({**RING, **task("AdamBlobs")}, named("Mixer"), named("dfedavg")),
    "push-sum": ({**ONE_STEP, "topology": {"kind": "Funnel"}}, named("PushSum"), named("sgp")),
    "econtrol": ({**ONE_STEP, **named("econtrol"), "rounds": 10}, top("TopK"), top("top_k")),
    "downlink": ({}, top("TopK", "down"), top("top_k", "down")),
    "fedbn": (FEDBN, named("Average"), named("fedavg")),
    "fedbn-adam": ({**FEDBN, **ADAM}, named("Solver"), named("fedavg")),
    "rows": ({"participation": {"kind": "uniform", "count": 4}}, named("Rows"), named("fedavg")),
    "losses": ({}, {"participation": {"kind": "Worst"}}, {"participation": {"kind": "power-of-choice", "count": 2, "candidates": 6}}),
    "turns": (
        named("fedavg", weighting="inverse_probability"), {"participation": {"kind": "Turns"}},
        {"participation": {"kind": "trace", "path": "turns.npz"}}),
}
# The bytes of an upload that are not in the built-in algorithm's: the numbers and lengths of tensors, and further scalars.
EXTRA_BYTES = {"rows": 4 * (4 + 2 * 8), "push-sum": 7 * (4 + 4)}


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("components")
    for file in [PLUG_IN, *(ROOT / "examples" / "python" / name for name in ("gossip.py", "compressors.py", "fedproto.py"))]:
        shutil.copy(file, folder)
    (folder / "chords.csv").write_text("".join(f"{graph},{i},{(i + graph + 1) % 6}\n" for graph in (0, 1) for i in range(6)))
    np.savez(folder / "turns.npz", trace=np.arange(6) % 2 == np.arange(1, 4)[:, None] % 2, prob=np.full(6, 0.5))
    random = np.random.default_rng(0)
    arrays = {}
    for client in range(3):
        for prefix in f"client{client}_", f"client{client}_test_":
            arrays[f"{prefix}y"] = y = random.integers(client, client + 2, 20 + client)
            arrays[f"{prefix}X"] = (3 * np.eye(4)[y] + random.normal(size=(len(y), 4))).astype(np.float32)
    np.savez(folder / "clients.npz", **arrays)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    experiments = {"fedproto": FEDPROTO, "low-rank": {**RING, **named("Choco"), "compression": {"up": {"kind": "LowRank"}}}}
    for name, (common, own, built_in) in PAIRS.items():
        experiments[name] = {**common, **own}
        experiments[f"{name}-built-in"] = {**common, **built_in}
    return run_all(home, PLUG_IN.name, {name: {**BASE, **keys} for name, keys in experiments.items()})


def read_trajectory(run):
    return np.load(run.path / "trajectory.npz")["params"]


@pytest.mark.parametrize("name", PAIRS)
def test_parameters_bytes_and_gradients_are_those_of_the_built_in_equivalent(runs, name):
    own = runs[name]
    built_in = runs[f"{name}-built-in"]
    expected = read_trajectory(built_in)
    assert np.abs(expected[-1] - expected[0]).max() > 1e-3
    assert np.abs(read_trajectory(own) - expected).max() <= (0 if name in ("econtrol", "downlink") else 1e-5)
    assert np.array_equal(own["gradients"], built_in["gradients"])
    assert np.array_equal(own["bytes_up"], built_in["bytes_up"] + EXTRA_BYTES.get(name, 0))


def test_a_rank_1_compressor_is_counted_at_the_bytes_of_its_factors(runs):
    factors = 4 * ((10 + 64) + (10 + 1))
    assert runs["low-rank"]["bytes_up"].tolist() == [12 * factors] * 3


def train_fedproto(models, data):
    prototypes = {}
    for _ in range(BASE["rounds"]):
        seen = {}
        for client, (w1, b1, w2, b2) in enumerate(models):
            x, y = (torch.tensor(data[f"client{client}_{name}"]) for name in "Xy")
            for _ in range(SGD["steps"]):
                h = F.linear(x, w1, b1).relu()
                targets = torch.stack([prototypes.get(int(label), row.detach()) for label, row in zip(y, h)])
                loss = F.cross_entropy(F.linear(h, w2, b2), y) + F.mse_loss(h, targets)
                for parameter, gradient in zip(models[client], torch.autograd.grad(loss, models[client])):
                    parameter.data -= 0.5 * gradient
                for label, row in zip(y.tolist(), h.detach()):
                    seen.setdefault(label, []).append(row)
        prototypes = {label: torch.stack(rows).mean(0) for label, rows in seen.items()}


def test_fedproto_sends_only_prototypes_and_matches_a_plain_loop(runs, home):
    run = runs["fedproto"]
    data = np.load(home / "clients.npz")
    start = run.state_dict()
    models = [[start[name].clone().requires_grad_() for name in ("1.weight", "1.bias", "3.weight", "3.bias")] for _ in range(3)]
    train_fedproto(models, data)
    expected = torch.stack([torch.nn.utils.parameters_to_vector(model) for model in models]).detach().numpy()
    assert np.abs(np.load(run.path / "personal.npz")["theta"] - expected).max() < 1e-5
    accuracies = []
    for client, (w1, b1, w2, b2) in enumerate(models):
        scores = F.linear(F.linear(torch.tensor(data[f"client{client}_test_X"]), w1, b1).relu(), w2, b2)
        accuracies.append(np.mean(scores.argmax(1).numpy() == data[f"client{client}_test_y"]))
    assert run["personal_accuracy"][-1] == pytest.approx(np.mean(accuracies)) and np.mean(accuracies) > 0.7
    assert run["bytes_down"].tolist() == [3 * (4 * 20 + 8)] * 3 and run["bytes_up"].tolist() == [3 * (4 * 24 + 12)] * 3


@pytest.mark.parametrize("name", ["fedproto", "low-rank"])
def test_threads_retries_and_restarts_change_no_bit(runs, home, name):
    code, output = call("check", PLUG_IN.name, f"{name}.yaml", cwd=home)
    assert (code, output.count("passed")) == (0, 5), output


def test_a_server_computes_the_same_states(runs, home, monkeypatch):
    monkeypatch.chdir(home)
    server = Server()
    server.start(PLUG_IN.name)
    try:
        submitted = {name: server.submit(PLUG_IN.name, f"{name}.yaml") for name in ("fedproto", "low-rank")}
        for name, experiment in submitted.items():
            assert runs[name].hash in json.dumps(server.finish(experiment))
    finally:
        server.stop()


def locate(kind, method):
    before = re.search(rf"class {kind}\(.*?def {method}\(", PLUG_IN.read_text(), re.DOTALL).end()
    return f"{PLUG_IN.name}:{len(PLUG_IN.read_text()[:before].splitlines())}: "


def assert_rejected(home, exit_code, cases):
    files = write_all(home, {f"wrong{i}": {**BASE, **keys} for i, keys in enumerate(cases.values())})
    code, output = call("run", PLUG_IN.name, *files, cwd=home)
    assert code == exit_code and [message for message in cases if message not in output] == [], output


def test_an_unsupported_combination_is_rejected_before_the_run(home):
    assert_rejected(home, 2, {
        locate("Ring", "graphs") + "Ring.graphs: Column 0 of W sums to 1.5": {**named("Mixer"), "topology": {"kind": "Ring", "weight": 0.5}},
        locate("Funnel", "graphs") + "Funnel.graphs: Mixer needs weights that sum to 1": {**named("Mixer"), "topology": {"kind": "Funnel"}},
        "Choco needs the same graph in every round": {**named("Choco"), "topology": {"kind": "Chords"}},
        "Choco needs every node in every round": {**named("Choco"), **RING, "participation": {"kind": "Turns"}},
        "local.momentum: DFedSam has its own update rule": {**named("DFedSam"), **RING, "local": {**SGD, "momentum": 0.5}},
        "Rows needs individual updates": {**named("Rows"), "secure_aggregation": {"range": 8}},
        "'sums' does not have the model's shape": {**FEDPROTO, **top("top_k")},
        "FedProto.client does not receive the model": {**FEDPROTO, **top("top_k", "down")},
        "FedProto.init declares others": {**FEDPROTO, "secure_aggregation": {"range": 8}},
    })


def test_a_missing_entry_and_hidden_state_end_the_run(home):
    assert_rejected(home, 1, {
        locate("Forgetful", "send") + "TypeError: Forgetful.send must return dict(z=…, x=…), but 'x' is missing": {**named("Forgetful"), **RING},
        "Counting.calls: training changes this state": {**named("Counting"), **RING},
    })


def test_the_templates_learn(folder, starling):
    kinds = ["gossip", "topology", "compressor", "participation"]
    for kind in kinds:
        assert starling("new", kind)[0] == 0
    Path("all.py").write_text("".join(f"from my_{kind} import *\n" for kind in kinds))
    code, output = starling("run", "all.py", *(f"my_{kind}.yaml" for kind in kinds), "--set=rounds=5", "--set=parallelism=1", "--json")
    events = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    accuracies = [package.load(event["directory"])["test_accuracy"][-1] for event in events if event["event"] == "finished"]
    assert code == 0 and len(accuracies) == 4 and min(accuracies) > 0.3, output
