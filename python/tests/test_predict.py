"""`starling predict` and `Run.predict` for modules of a plug-in."""

import json
import struct

import numpy as np
import pytest
from conftest import call, run_all

from starling._results.predictions import parse_lines

NET = """
import torch
from torch import nn


class Recurrent(nn.Module):
    def __init__(self, features, classes, gain=1.0):
        super().__init__()
        self.gain = gain
        self.lstm = nn.LSTM(features, 8, batch_first=True)
        self.norm = nn.Sequential(nn.BatchNorm1d(8), nn.Dropout(0.2))
        self.head = nn.Linear(8, classes)
        self.register_buffer("shift", torch.full((8,), 0.25))

    def forward(self, x):
        return self.gain * self.head(self.norm(self.lstm(x[:, None])[0][:, -1]) + self.shift)


class Sigmoid(nn.Linear):
    def __init__(self, features):
        super().__init__(features, 1)
        self.loss = nn.BCELoss()
        self.scale = 1 + self.weight.detach().clone()

    def forward(self, x):
        return super().forward(x * self.scale).sigmoid()


class Softmax(nn.Sequential):
    def __init__(self, features, classes):
        super().__init__(nn.Linear(features, classes), nn.Softmax(1))

    def loss(self, outputs, labels):
        return nn.functional.nll_loss(outputs.log(), labels)


class Centred(nn.Linear):
    def __init__(self, features, classes):
        super().__init__(features, classes)
        self.centre = None

    def forward(self, x):
        if self.centre is None:
            self.centre = x.mean(0)
        return super().forward(x - self.centre)
"""
DOSES = np.random.default_rng(0).normal(500, 100, 200)
LABELS = np.where(DOSES + 60 * (np.arange(200) % 3) > 560, "ill", "well")


@pytest.fixture(scope="module")
def place(tmp_path_factory):
    place = tmp_path_factory.mktemp("predict")
    rows = [f"{DOSES[i] if i % 7 else ''},{'abc'[i % 3]},{LABELS[i]}\n" for i in range(200)]
    (place / "train.csv").write_text("".join(["dose,ward,label\n", *rows[:128]]))
    (place / "test.csv").write_text("".join(["dose,ward,label\n", *rows[128:]]))
    (place / "net.py").write_text(NET)
    return place


@pytest.fixture(scope="module")
def runs(place):
    data = dict(source="csv", path="train.csv", test_path="test.csv", clients=4, categories="auto", missing="mean", normalise=True)
    options = {"Recurrent": {"gain": 2.0}, "Sigmoid": {"loss": "logistic"}, "Softmax": {}, "Centred": {}}
    return run_all(place, "net.py", {
        kind: {"data": data, "model": {"kind": kind, "cpu_backend": "python", **keys}} for kind, keys in options.items()})


def assert_results(run, predicted):
    assert np.mean(predicted["label"] == LABELS[128:]) == run["test_accuracy"][-1]
    likelihoods = np.where(LABELS[128:] == "ill", predicted["probability_ill"], predicted["probability_well"])
    assert -np.log(likelihoods).mean() == pytest.approx(run["test_loss"][-1], abs=1e-6)


@pytest.mark.parametrize("kind", ["Recurrent", "Sigmoid", "Softmax"])
def test_predictions_for_a_raw_table_give_the_accuracy_and_loss_of_the_run(runs, place, kind):
    assert_results(runs[kind], runs[kind].predict(place / "test.csv"))


def test_a_sites_file_needs_no_recipe_but_the_code_that_trained_it(runs, place, folder):
    content = (runs["Recurrent"].path / "model.safetensors").read_bytes()
    [length] = struct.unpack("<q", content[:8])
    header = json.loads(content[8:8 + length])
    del header["__metadata__"]["python_model"]
    text = json.dumps(header).encode()
    (folder / "model.safetensors").write_bytes(struct.pack("<q", len(text)) + text + content[8 + length:])
    (folder / "net.py").write_text(NET.replace("0.25", "9.0"))

    code, output = call("predict", "net.py", folder, place / "test.csv")

    assert code == 2 and "net.py has changed since the model was trained" in output
    (folder / "net.py").write_text(NET)
    assert_results(runs["Recurrent"], parse_lines(call("predict", "net.py", folder, place / "test.csv")[1].splitlines()))


def test_an_edit_of_an_imported_module_is_named(place, folder):
    (folder / "models.py").write_text(NET)
    (folder / "plugin.py").write_text("from models import Softmax\n")
    data = dict(source="csv", path=str(place / "train.csv"), clients=4, categories="auto", missing="mean", normalise=True)
    run = run_all(folder, "plugin.py", {"run": {"data": data, "model": {"kind": "Softmax", "cpu_backend": "python"}}})["run"]
    (folder / "models.py").write_text(NET.replace("0.25", "9.0"))

    code, output = call("predict", "plugin.py", run.path, place / "test.csv")

    assert code == 2 and "models.py has changed since" in output
    assert call("predict", run.path / "inputs" / "plugin.py", run.path, place / "test.csv")[0] == 0


def test_stored_code_is_not_executed_unasked(runs, place):
    code, output = call("predict", runs["Recurrent"].path, place / "test.csv")

    assert code == 2 and "starling predict net.py MODEL DATA" in output


@pytest.mark.parametrize("kind, old, new, expected", [
    ("Recurrent", "gain", "factor", "the argument 'gain' was added or removed"),
    ("Recurrent", "nn.BatchNorm1d(8), ", "", "do not both have the parameters"),
    ("Centred", "", "", "which Centred derived when its training began"),
])
def test_a_module_that_the_file_does_not_define_is_rejected(runs, place, folder, kind, old, new, expected):
    (folder / "net.py").write_text(NET.replace(old, new))

    code, output = call("predict", "net.py", runs[kind].path, place / "test.csv")

    assert code == 2 and expected in output


def test_names_stay_text_and_numeric_classes_become_numbers():
    images = parse_lines(["file,label,probability_1,probability_b", "\"'=a, b.png\",1,0.75,0.25", "7,,,"])
    table = parse_lines(["label,probability_-1,probability_1", "-1,0.75,0.25", ",,"])

    assert (images["file"].tolist(), images["label"].tolist()) == (["=a, b.png", "7"], ["1", None])
    np.testing.assert_array_equal(table["label"], [-1, np.nan])
