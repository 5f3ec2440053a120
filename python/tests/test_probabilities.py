"""Models that return probabilities instead of logits."""

import zipfile
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import ROOT, call, probe, run_all, write_all
from test_served_code import Server, succeed

import starling
from starling._model.probabilities import convert_to_logits

MODELS = """
import numpy as np
import torch
from torch import nn
from torch.nn import functional as F

import starling


class Net(nn.Sequential):
    def __init__(self):
        super().__init__(nn.Linear(2, 1), nn.Sigmoid())
        self.__dict__["loss"] = nn.BCELoss()


class Squashed(nn.Sequential):
    def __init__(self):
        super().__init__(nn.Linear(2, 1), nn.Sigmoid())


class Twice(starling.Task):
    def model(self):
        return nn.Sequential(nn.Linear(2, 1), nn.Sigmoid())

    def data(self, train):
        rows = np.loadtxt("train.csv" if train else "test.csv", np.float32, delimiter=",", skiprows=1)
        return [(torch.from_numpy(row[:2]), int(row[2])) for row in rows]

    def labels(self, data):
        return [label for _, label in data]


class Clinic(Twice):
    def loss(self, model, batch):
        return F.binary_cross_entropy(model(batch[0]).flatten(), batch[1].float())

    def outputs(self, model, batch):
        return model(batch[0])
"""
NET = """
import torch
from torch import nn
from torch.nn import functional as F

class Net(nn.Linear):
    def __init__(self):
        super().__init__(64, {outputs})
        self.loss = {loss}

    def forward(self, x):
        return super().forward(x.flatten(1)){ending}
"""
TABLE = {
    "rounds": 6,
    "data": {"source": "csv", "path": "train.csv", "test_path": "test.csv", "clients": 4, "normalise": False},
    "model": {"kind": "Net", "loss": "logistic"},
    "local": {"steps": 1, "batch_size": 16, "learning_rate": 0.5},
    "participation": {"kind": "full"},
    "evaluation": {"metrics": ["auc"]},
}


@pytest.fixture
def patients(folder):
    (folder / "net.py").write_text(MODELS)
    x = np.random.default_rng(0).normal(size=(300, 2)).round(3)
    rows = np.column_stack([x, x.sum(1) > 0.5])
    for name, part in ("train.csv", rows[:200]), ("test.csv", rows[200:]):
        np.savetxt(name, part, "%g", ",", header="a,b,label", comments="")
    return rows[200:]


def score(run, rows):
    logits = rows[:, :2] @ run.parameters["0.weight"].ravel() + run.parameters["0.bias"]
    is_ill = rows[:, 2] == 1
    assert (logits < 0).any()
    return ((logits > 0) == is_ill).mean(), (logits[is_ill, None] > logits[~is_ill]).mean()


@pytest.mark.parametrize(("ending", "loss", "kind", "is_probability", "fault"), [
    (".sigmoid()", "nn.BCELoss()", "logistic", True, None),
    (".sigmoid().squeeze(1)", "nn.BCELoss(reduction='sum')", "logistic", True, None),
    (".sigmoid().flatten()", "lambda p, y: F.binary_cross_entropy(p, y, 1 + 3 * y) + self.weight.norm()", "logistic", True, None),
    (".sigmoid()[:, 0]", "lambda p, y: -(y * (p + 1e-7).log() + (1 - y) * (1 - p + 1e-7).log())", "logistic", True, None),
    ("", "nn.BCEWithLogitsLoss()", "logistic", False, None),
    ("", "lambda z, y: F.binary_cross_entropy(z.sigmoid(), y)", "logistic", False, None),
    (".sigmoid()", "nn.BCELoss()", "half_squared_error", False, None),
    (".sigmoid()", "nn.MSELoss()", "logistic", True, None),
    (".sigmoid()", "nn.BCEWithLogitsLoss()", "logistic", False, "ends in a sigmoid, but its loss expects logits"),
    (".sigmoid().view(-1)", None, "logistic", False, "ends in a sigmoid, but its loss expects logits"),
    (".softmax(1)", None, "cross_entropy", False, "ends in a softmax, but its loss expects logits"),
    (".log_softmax(1)", None, "cross_entropy", False, None),
    (".softmax(1)", "lambda p, y: F.nll_loss(p.log(), y)", "cross_entropy", False, None),
])
def test_the_probe_recognises_probabilities(plug_in, folder, ending, loss, kind, is_probability, fault):
    outputs = 10 if kind == "cross_entropy" else 1

    found = probe(plug_in(NET.format(outputs=outputs, loss=loss, ending=ending)), folder, kind, outputs)

    assert found["returns_probabilities"] == is_probability
    assert [fault in text for text in found["faults"]] == ([True] if fault else [])
    assert found["notes"] == []


def test_one_output_for_two_classes_is_told_the_logistic_loss(plug_in, folder):
    with pytest.raises(TypeError, match="set model.loss: logistic"):
        probe(plug_in(NET.format(outputs=1, loss=None, ending="")), folder, outputs=2)


def test_saturated_probabilities_keep_their_order():
    logits = convert_to_logits(torch.tensor([0, 1e-30, 0.5, 0.5000001, 0.9999999, 1]))

    assert logits.isfinite().all() and (logits.diff() > 0).all() and logits[2] == 0


def test_the_metrics_are_those_of_the_saved_model(folder, patients):
    changes = {
        "fedavg": {},
        "fedau": {"algorithm": {"name": "fedau"}},
        "fedspeed": {"algorithm": {"name": "fedspeed"}},
        "dfedsam": {"algorithm": {"name": "dfedsam"}, "topology": {"kind": "ring"}},
        "onebit_adam": {"algorithm": {"name": "onebit_adam", "warmup_rounds": 3}},
        "econtrol": {"algorithm": {"name": "econtrol"}, "compression": {"up": {"kind": "top_k", "fraction": 0.5}}},
        "clinic": {"data": {"source": "Clinic", "clients": 4}, "model": {"kind": "Clinic", "loss": "logistic"}},
    }

    runs = run_all(folder, "net.py", {name: {**TABLE, **keys} for name, keys in changes.items()})

    for name, run in runs.items():
        assert (run["test_accuracy"][-1], run["auc"][-1]) == pytest.approx(score(run, patients), abs=1e-6), name
        assert "corrections: [probability-outputs]" in (run.path / "experiment.yaml").read_text()


def test_a_server_and_a_site_report_the_right_accuracy(folder, patients):
    external = {"source": "external", "features": 2, "classes": 2, "external_clients": 1}
    write_all(folder, {"simulated": TABLE, "real": {**TABLE, "data": external}})
    server = Server()
    server.start("net.py")
    try:
        names = [server.submit("net.py", file) for file in ("simulated.yaml", "real.yaml")]
        squashed = "model={ kind: Squashed, loss: logistic, cpu_backend: native }"
        code, output = call("submit", "net.py", "simulated.yaml", "--set", squashed, *server.options)
        assert code == 2 and "Squashed ends in a sigmoid" in output, output
        succeed("join", "net.py", "--client-id", 0, "--data", "train.csv", "--test-data", "test.csv", "--state", "state", *server.options)
        for name in names:
            server.finish(name)
            succeed("fetch", name, "--out", "fetched", *server.options)
    finally:
        server.stop()

    for name in names:
        run = starling.load(next(Path("fetched").glob(f"*/{name}")))
        assert run["test_accuracy"][-1] == pytest.approx(score(run, patients)[0], abs=1e-6)


def test_an_earlier_run_is_corrected_and_its_study_trains_it_again(folder, patients):
    with zipfile.ZipFile(ROOT / "python/tests/stored/4f601473-sigmoid.zip") as stored:
        stored.extractall()
    [earlier] = Path("study/sigmoid").iterdir()

    _, verified = call("verify", "net.py", earlier)
    succeed("run", "net.py", "sigmoid.yaml", "--seeds", 1, "--out", "study")
    succeed("resume", "net.py", earlier, "--rounds", 7)

    assert "the metrics take them for logits" in verified
    resumed = starling.load(earlier)
    assert resumed["test_accuracy"][0] == pytest.approx(patients[:, 2].mean())
    assert resumed["test_accuracy"][-1] == pytest.approx(score(resumed, patients)[0])
    [corrected] = map(starling.load, set(Path("study/sigmoid").iterdir()) - {earlier})
    assert corrected["test_accuracy"][-1] == pytest.approx(score(corrected, patients)[0])
