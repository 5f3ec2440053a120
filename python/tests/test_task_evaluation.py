"""The reported metrics of a task are those of its saved model, and ordinary datasets and losses are accepted."""

import json
import re
import runpy
import shutil

import numpy as np
import pytest
from conftest import call, run_all, write_all

import starling

TASKS = """
import starling
import torch
from torch import nn
from torch.nn import functional as F
from torch.utils import data

def blobs(seed):
    generator = torch.Generator().manual_seed(seed)
    y = torch.randint(4, (64,), generator=generator)
    return 3 * torch.eye(4)[y] + torch.randn(64, 4, generator=generator), y

class Blobs(starling.Task):
    def model(self):
        return nn.Linear(4, 4)

    def data(self, train):
        return data.TensorDataset(*blobs(int(train)))

class Scaling(Blobs):
    def data(self, train):
        x, y = blobs(int(train))
        return data.TensorDataset(100 + 10 * x, y)

    def loss(self, model, batch):
        return F.cross_entropy(model((batch[0] - 100) / 10), batch[1])

class ScalingWithNoise(Scaling):
    def loss(self, model, batch):
        return super().loss(model, (batch[0] + torch.randn_like(batch[0]), batch[1]))

class ScalingInFit(Blobs):
    def fit(self, model, loader, step):
        for x, y in loader:
            F.cross_entropy(model(x / 255), y).backward()
            torch.optim.SGD(model.parameters(), step.rate).step()

class MixingInLoss(Blobs):
    def loss(self, model, batch):
        return F.cross_entropy(model(batch[0].lerp(batch[0].flip(0), 0.4)), batch[1])

class Mixing(Blobs):
    def collate(self, samples, train):
        x, y = data.default_collate(samples)
        share, soft = torch.rand(len(x), 1), F.one_hot(y, 4).float()
        return (x.lerp(x.flip(0), share), soft.lerp(soft.flip(0), share)) if train else (x, y)

class TrainingMode(Blobs):
    def model(self):
        return nn.Sequential(nn.BatchNorm1d(4, momentum=0.9), nn.Linear(4, 4))

    def data(self, train):
        x, y = blobs(int(train))
        return data.TensorDataset(x - torch.tensor([6, 0, 0, 0]) * train, y)

    def loss(self, model, batch):
        return F.cross_entropy(model.train()(batch[0]), batch[1])

class Penalised(Blobs):
    def loss(self, model, batch):
        loss = F.cross_entropy(model(batch[0].requires_grad_()), batch[1])
        return loss + torch.autograd.grad(loss, batch[0], create_graph=True)[0].square().mean()

class WithoutLoss(Penalised):
    def metrics(self, model, batch):
        return {"accuracy": (model(batch[0]).argmax(1) == batch[1]).float().mean()}

class Flower(Blobs):
    def data(self, train):
        return [{"img": x, "label": y} for x, y in super().data(train)]

    def outputs(self, model, batch):
        return model(batch["img"])

    def loss(self, model, batch):
        return F.cross_entropy(model(batch["img"]), batch["label"])

class FixedSize(Blobs):
    def loss(self, model, batch):
        assert len(batch[0]) % 16 == 0
        return super().loss(model, batch)

class Pairs(Blobs):
    def data(self, train):
        return list(super().data(train))

class Loaders(Blobs):
    def data(self, train):
        both = data.TensorDataset(*map(torch.cat, zip(blobs(0), blobs(1))))
        return data.DataLoader(both, 16, sampler=data.SubsetRandomSampler(range(64, 128) if train else range(64)))

class Leaking(Loaders):
    def data(self, train):
        return super().data(train).dataset

def generate(count, generator=None):
    x = torch.stack([torch.randn(4, generator=generator) for _ in range(count)])
    return data.TensorDataset(x, x.argmax(1))

class Generating(Blobs):
    def data(self, train):
        return generate(64 if train else 16)

class Splitting(Blobs):
    def data(self, train):
        return data.random_split(generate(80), [64, 16])[0 if train else 1]

class GeneratingForClients(Blobs):
    def data(self, train, client):
        return generate(32 + client) if train else None

class SeedingForClients(Blobs):
    def data(self, train, client):
        return generate(32 + client, torch.Generator().manual_seed(2 * client + train))

class Attention(nn.Linear):
    def forward(self, x):
        return super().forward(x) * x.softmax(1)

class Attending(Blobs):
    def model(self):
        return Attention(4, 4)

class Normalised(Blobs):
    def model(self):
        return nn.Sequential(nn.Linear(4, 4), nn.Softmax(1))

class MixingTests(Mixing):
    def collate(self, samples):
        return super().collate(samples, True)

class BrokenEvaluation(Blobs):
    def evaluate(self, model, loader):
        raise ValueError("no such metric")

class Repeated(Blobs):
    def data(self, train, client):
        return data.TensorDataset(*blobs(train * (client + 1)))

class Central(Repeated):
    def data(self, train, client):
        return super().data(train, client) if train or client == 0 else None

class Stream(data.IterableDataset):
    def __len__(self):
        return 4

    def __iter__(self):
        return iter(range(4))

class Streaming(Blobs):
    def data(self, train):
        return Stream()

class Distributed(Blobs):
    def data(self, train):
        return data.DataLoader(super().data(train), sampler=data.DistributedSampler(range(64), 2, 0))

class Percent(ScalingInFit):
    def evaluate(self, model, loader):
        return {"accuracy": 25}

class Classifying(Blobs):
    def fit(self, model, loader, step):
        for x, y in loader:
            model.zero_grad()
            self.compute_loss(model(x), x, y).backward()
            torch.optim.SGD(model.parameters(), step.rate).step()

    def compute_loss(self, output, x, y):
        return F.cross_entropy(output, y)

class Autoencoder(Classifying):
    def data(self, train):
        x, y = blobs(int(train))
        return data.TensorDataset(x, y % 2)

    def compute_loss(self, output, x, y):
        return F.mse_loss(output, x)

class UnlabelledAutoencoder(Autoencoder):
    def data(self, train):
        return list(super().data(train))

class TooLong(Blobs):
    def data(self, train, client):
        return data.Subset(list(super().data(train)), [0, 1, 2, 99 * client])

class TooNarrow(Blobs):
    def model(self):
        return nn.Linear(3, 4)

class Sized(Blobs):
    def model(self):
        return nn.Sequential(nn.BatchNorm1d(4), nn.Linear(4, 4))

    def loss(self, model, batch):
        return super().loss(model, batch) + len(batch[0])

    def metrics(self, model, batch):
        return {"size": len(batch[0])}

class WithoutStatistics(Blobs):
    def model(self):
        return nn.Sequential(nn.BatchNorm1d(4, track_running_stats=False), nn.Linear(4, 4))

class Negative(Blobs):
    def sample_weights(self, data):
        return -data.tensors[1]
"""
ACCURATE = ["Scaling", "MixingInLoss", "Mixing", "TrainingMode", "WithoutLoss", "Flower", "FixedSize", "Pairs", "Loaders", "Central", "Attending"]
NOTES = {
    "Autoencoder": "is not evaluated",
    "UnlabelledAutoencoder": "is not evaluated",
    "WithoutStatistics": "the reported metrics depend on local.batch_size",
    "Sized": "computed in batches of 16 samples",
    "ScalingWithNoise": "has no test_accuracy, because its loss transforms the inputs",
    "ScalingInFit": "is not evaluated",
    "WithoutLoss": "has no train_loss or test_loss",
    "Repeated": "it is evaluated 2 times",
}


def experiment(kind):
    partition = {"partition": {"kind": "dirichlet", "alpha": 5}} if kind == "Pairs" else {}
    return {
        "rounds": 2, "data": {"source": kind, "clients": 2, **partition}, "model": {"kind": kind}, "participation": {"kind": "full"},
        "local": {"epochs": 2, "batch_size": 16, "learning_rate": 0.3},
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("evaluated")
    (folder / "evaluated.py").write_text(TASKS)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    experiments = {kind: experiment(kind) for kind in [*ACCURATE, *NOTES, "Classifying", "Splitting", "SeedingForClients"]}
    experiments["earlier"] = {**experiment("Sized"), "model": {"kind": "Sized", "micro_batch": 64}}
    return run_all(home, "evaluated.py", experiments)


@pytest.mark.parametrize("kind", ACCURATE)
def test_the_reported_accuracy_is_that_of_the_saved_model(home, runs, kind):
    x, y = runpy.run_path(str(home / "evaluated.py"))["blobs"](0)
    assert runs[kind]["test_accuracy"][-1] == pytest.approx((runs[kind].model()(x).argmax(1) == y).double().mean().item())


def test_notes_explain_metrics_that_are_missing_or_misleading(runs):
    assert [kind for kind, note in NOTES.items() if note not in runs[kind].notes] == []
    assert np.isnan([runs["ScalingWithNoise"]["test_accuracy"], runs["ScalingInFit"]["test_accuracy"], runs["WithoutLoss"]["test_loss"]]).all()
    assert np.isnan([runs["Autoencoder"]["test_loss"], runs["Autoencoder"]["test_accuracy"]]).all()
    for kind in "Scaling", "Mixing", "Flower", "FixedSize", "Loaders", "Central", "Classifying", "Splitting", "SeedingForClients", "earlier":
        assert re.fullmatch(r"\w+ runs (in Python|on Starling's native kernels), .*", runs[kind].notes), kind


def test_micro_batch_restores_evaluation_batches_of_64_and_leaves_training_alone(runs):
    assert [runs[name]["test_size"][-1] for name in ("Sized", "earlier")] == [16, 64]
    assert runs["earlier"]["test_loss"] - runs["Sized"]["test_loss"] == pytest.approx([48, 48])
    assert runs["earlier"].hash == runs["Sized"].hash


def test_a_run_of_an_earlier_worker_continues_with_the_current_batches_and_says_so(home, runs, tmp_path):
    stored = shutil.copytree(runs["Sized"].path, tmp_path / "run")
    manifest = json.loads((stored / "manifest.json").read_text())
    manifest["packages"]["Starling Python worker"] = "2"
    (stored / "manifest.json").write_text(json.dumps(manifest))

    code, output = call("resume", "evaluated.py", stored, "--rounds", 3, cwd=home)

    assert code == 0, output
    assert list(starling.load(stored)["test_size"]) == [16, 16, 16]
    assert "with earlier versions of Starling, set model.micro_batch: 64" in " ".join(output.split())
    # The progress and the summary show the task's metric.
    assert re.search(r"size 16, loss .* best +size +train loss", output, re.DOTALL), output


def test_only_runs_with_corrected_metrics_record_the_correction(runs):
    corrected = {kind for kind, run in runs.items() if "task-evaluation" in (run.path / "experiment.yaml").read_text()}
    assert corrected == {"Scaling", "ScalingWithNoise", "TrainingMode", "Flower"}


def test_errors_name_their_cause_and_remedy(home):
    rejected = {
        "Penalised": "a trial before round 1, which calls loss on 2 samples in evaluation mode and without gradients",
        "Leaking": "Leaking.data: the test samples are training samples",
        "Generating": "Generating.data: the test samples are training samples",
        "GeneratingForClients": "generates the same samples for every client",
        "Normalised": "Normalised.model ends in a softmax",
        "MixingTests": "MixingTests.collate draws random numbers",
        "BrokenEvaluation": "no such metric",
        "Streaming": "returned an IterableDataset, but Starling reads samples by index",
        "Distributed": "with a DistributedSampler, which Starling cannot follow",
        "Percent": "return a share from 0 to 1",
        "Negative": "sample_weights must give one finite weight >= 0 for each of the 64 samples",
        "TooLong": "while reading sample 3 of TooLong.data(train=True, client=1)",
        "TooNarrow": "a trial before round 1, which computes the training loss",
    }
    code, output = call("run", "evaluated.py", *write_all(home, {kind: experiment(kind) for kind in rejected}), cwd=home)
    assert code == 2 and [message for message in rejected.values() if message not in " ".join(output.split())] == [], output
