"""Where the classes of a task come from, and that earlier studies keep their runs despite the corrections of metrics."""

import json
import zipfile
from pathlib import Path

import pytest
from conftest import call, run_all, write_all
from test_served_code import Server

import starling

PLUG_IN = """
import starling
import torch
from torch import nn
from torch.nn import functional as F

class Plain(starling.Task):
    test_rows: int = 100

    def model(self):
        return nn.Linear(4, 4)

    def data(self, train):
        x = torch.randn(500, 4)
        x = x[:400] if train else x[400:400 + self.test_rows]
        return list(zip(x, x.argmax(1)))

class Pairs(Plain):
    def loss(self, model, batch):
        return F.cross_entropy(model(batch[0]), batch[1], label_smoothing=0.1)

class Dicts(Plain):
    def data(self, train):
        return [{"img": x, "label": y} for x, y in super().data(train)]

    def loss(self, model, batch):
        return F.cross_entropy(input=model(batch["img"]), target=batch["label"])

class SpareOutputs(Pairs):
    def model(self):
        return nn.Linear(4, 10)

class Embedding(SpareOutputs):
    def loss(self, model, batch):
        z = model(batch[0])
        return F.cross_entropy(z @ z.T, torch.arange(len(z)))

class Shifted(SpareOutputs):
    def loss(self, model, batch):
        return F.cross_entropy(model(batch[0]), batch[1] + 1)

class Digits:
    def __init__(self, count, target_transform):
        self.targets = [i % 10 for i in range(count)]
        self.target_transform = target_transform

    def __len__(self):
        return len(self.targets)

    def __getitem__(self, row):
        return torch.eye(10)[row % 10], self.target_transform(self.targets[row])

class Parity(starling.Task):
    classes: int = 2

    def model(self):
        return nn.Linear(10, self.classes)

    def data(self, train):
        return torch.utils.data.Subset(Digits(300, lambda label: label % self.classes), range(200) if train else range(205, 255))

class Labelled(Parity):
    def labels(self, data):
        return [label for _, label in data]

class Counting(starling.Algorithm):
    def client(self, f, x):
        assert f.label_counts.tolist() == [25, 25]
        return dict(dx=f.train(x) - x)
"""
PARTITIONS = "data.partition={kind: iid},{kind: dirichlet, alpha: 0.5}"


def experiment(kind, model={}, data={}, **keys):
    return {
        "rounds": 3, "data": {"source": kind, "clients": 4, **data}, "model": {"kind": kind, **model}, "participation": {"kind": "full"},
        "local": {"epochs": 1, "batch_size": 20, "learning_rate": 0.5}, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("labels")
    (folder / "net.py").write_text(PLUG_IN)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    return run_all(home, "net.py", {
        **{kind: experiment(kind) for kind in ("Pairs", "Dicts", "SpareOutputs", "Embedding", "Shifted", "Parity")},
        "same": experiment("Parity", {"classes": 10}),
        "Labelled": experiment(
            "Labelled", data={"partition": {"kind": "pathological"}}, algorithm={"name": "Counting"}, evaluation={"metrics": ["f1"]}, rounds=8),
    })


@pytest.mark.parametrize("kind, accuracy", [("Pairs", 0.94), ("Dicts", 0.94), ("SpareOutputs", 0.95)])
def test_a_classifier_with_its_own_loss_has_an_accuracy(runs, kind, accuracy):
    assert runs[kind]["test_accuracy"][-1] == pytest.approx(accuracy)
    assert runs[kind].config["corrections"] == ["loss-scores"]


def test_other_losses_give_no_accuracy(runs):
    for kind in "Embedding", "Shifted":
        assert not (runs[kind]["test_accuracy"] >= 0).any() and "corrections" not in runs[kind].config
    assert "the targets of its loss are neither" in runs["Shifted"].notes


def test_a_target_transform_gets_a_finding_unless_the_labels_agree(runs):
    topics = {name: [finding["topic"] for finding in runs[name].findings] for name in ("Parity", "same", "Labelled")}
    assert [found.count("task_labels") for found in topics.values()] == [1, 0, 0]
    assert runs["Labelled"]["f1_macro"][-1] == 1


def test_iid_and_dirichlet_runs_share_their_test_set(home):
    files = write_all(home, {"iid": experiment("Plain")})
    code, output = call("run", "net.py", *files, "--seeds", 2, "--vary", PARTITIONS, "--out", "sweep", cwd=home)
    assert code == 0 and "test set" not in output, output
    assert starling.Study(home / "sweep").table[1]["difference"] == pytest.approx(-0.04)

    for path in home.glob("sweep/**/manifest.json"):
        manifest = json.loads(path.read_text())
        del manifest["hashes"]["test_without_read_labels"]
        path.write_text(json.dumps(manifest))
    assert "unknown whether their test sets are equal" in call("compare", "sweep", cwd=home)[1]


def test_test_sets_that_differ_are_still_not_compared(home):
    arms = {"whole": experiment("Plain"), "half": experiment("Plain", {"test_rows": 50}, evaluation={"metrics": ["f1"]})}
    code, output = call("run", "net.py", *write_all(home, arms), "--seeds", 2, "--out", "unequal", cwd=home)
    assert code == 0 and "their test sets differ" in output, output


def test_a_study_of_format_7_keeps_its_faulty_runs_but_does_not_reuse_them(folder):
    zipfile.ZipFile(Path(__file__).with_name("stored") / "7d30e77a-loss-samples.zip").extractall()
    manifests = set(folder.glob("study/**/manifest.json"))
    assert "identical" not in call("verify", "study")[1]

    server = Server()
    server.start()
    try:
        code, output = call("run", "sampled.yaml", "--measure", "train_loss", "--out", "study", "--seeds", 2, *server.options)
        assert code == 0, output
        posted = server.post(Path("sampled.yaml").read_text())
        server.finish(posted)
        assert "loss-sampling" in server.request(f"/{posted}/files/experiment.yaml")
    finally:
        server.stop()
    assert all(path.exists() for path in manifests)
    corrected = starling.Study("study").runs["sampled"][0]
    [earlier] = [run for run in (starling.load(path.parent) for path in manifests) if run.hash == corrected.hash]
    assert "corrections" not in earlier.config and corrected.config["corrections"] == ["loss-sampling"]
    assert earlier["train_loss"][-1] != corrected["train_loss"][-1]
    assert "different loss" in call("compare", earlier.path, corrected.path, "--measure", "train_loss")[1]
