"""A task trains, is evaluated and is saved as in plain PyTorch."""

import importlib
import runpy

import numpy as np
import pytest
import torch
from conftest import ROOT, call, can_train_models_of, run_all, write_all
from torch.nn import functional as F

import starling
from starling._common import tensors
from starling._data.task_data import TaskData
from starling._launcher.plug_ins import Definitions

TASKS = """
import random
from types import SimpleNamespace

import starling
import torch
from torch import nn
from torch.nn import functional as F
from torch.nn.utils.rnn import pad_sequence
from torch.utils.data import TensorDataset

class Tagger(nn.Module):
    def __init__(self):
        super().__init__()
        self.base, self.head = nn.Embedding(20, 6).bfloat16().requires_grad_(False), nn.Linear(6, 20)

    def forward(self, tokens, labels):
        return SimpleNamespace(loss=F.cross_entropy(self.head(self.base(tokens).float()).transpose(1, 2), labels))

class Unweighted(starling.Task):
    def model(self):
        torch.manual_seed(1)
        return Tagger()

    def data(self, train):
        return [[(i + j) % 20 for j in range(2 + i * 5 % 11)] for i in (range(16) if train else range(16, 27))]

    def collate(self, samples):
        tokens, labels = ([torch.tensor(sample[part]) for sample in samples] for part in (slice(-1), slice(1, None)))
        return {"tokens": pad_sequence(tokens, True), "labels": pad_sequence(labels, True, -100)}

class Tokens(Unweighted):
    def weight(self, batch):
        return (batch["labels"] != -100).sum()

    def metrics(self, model, batch):
        labels = batch["labels"]
        return {"mean_label": labels[labels != -100].float().mean()}

def points(count, seed):
    x = torch.randn(count, 4, generator=torch.Generator().manual_seed(seed))
    return TensorDataset(x, x[:, :3].argmax(1))

class Points(starling.Task):
    def model(self):
        return nn.Sequential(nn.Linear(4, 5).requires_grad_(False), nn.Linear(5, 3))

    def data(self, train):
        return points(200 if train else 70, int(train))

class Normed(Points):
    def model(self):
        torch.manual_seed(1)
        return nn.Sequential(nn.Linear(4, 5, bias=False), nn.BatchNorm1d(5), nn.Tanh(), nn.Linear(5, 3))

class Sites(Points):
    def data(self, train, client):
        return points(10 + client if train else 5, 2 * client + train)

class Grouped(Points):
    def groups(self, data):
        return ["north" if i < 30 else "south" for i in range(len(data))]

class Noisy(Points):
    def model(self):
        return nn.Sequential(nn.Dropout(), nn.Linear(4, 3))

    def collate(self, samples, train):
        return super().collate([(x + random.random(), y) for x, y in samples])

class Summed(Points):
    def loss(self, model, batch):
        return F.cross_entropy(model(batch[0]), batch[1], reduction="sum")

class Contrastive(Points):
    def loss(self, model, batch):
        z = model(batch[0])
        return F.cross_entropy(z @ z.T, torch.arange(len(z)))

class Imbalanced(Points):
    def model(self):
        torch.manual_seed(1)
        return nn.Sequential(nn.BatchNorm1d(4).requires_grad_(False), nn.Linear(4, 2))

    def data(self, train):
        return TensorDataset(points(200, 1 if train else 2).tensors[0], (torch.arange(200) % 100 > 90).long())

class Rare(Imbalanced):
    def model(self):
        return super().model()[1]

    def loss(self, model, batch):
        return F.cross_entropy(model(batch[0]), batch[1], torch.tensor([1.0, 30.0]))

class Divided(Points):
    def data(self, train, client):
        own = torch.utils.data.random_split(points(40, 1), [20, 20])[client]
        return torch.utils.data.random_split(own, [15, 5])[not train]

class Regression(Points):
    def data(self, train):
        torch.manual_seed(0 if train else 1)
        return TensorDataset(torch.randn(9, 4), torch.randn(9, 3))

class Pairs(Points):
    def data(self, train):
        return list(super().data(train))

class Inspecting(starling.Algorithm):
    def client(self, f, x):
        for batch in f.batches():
            assert torch.equal(batch.labels.long(), batch.inputs[1])
            batch.inputs[1].zero_()
            gradients, draws = zip(*((f.gradient(x, batch), random.random()) for _ in range(2)))
            assert draws[0] != draws[1]
        return dict(dx=-gradients[0])

class Plain(starling.Algorithm):
    pass

class Loop(starling.Algorithm):
    def client(self, f, x):
        model = f.model(x)
        optimiser = torch.optim.SGD([p for p in model.parameters() if p.requires_grad], f.rate)
        for batch in f.batches():
            optimiser.zero_grad()
            model(**batch.inputs).loss.backward()
            optimiser.step()
        return dict(dx=f.vector() - x)
"""
ROUNDS, STEPS, RATE = 2, 2, 0.3
HALVES = {"clients": 2, "partition": {"kind": "contiguous"}}
BATCHES = {"steps": STEPS, "batch_size": 8, "learning_rate": RATE}


def experiment(kind, model={}, data=HALVES, **keys):
    return {
        "rounds": ROUNDS, "parallelism": "auto", "data": {"source": kind, **data},
        "model": {"kind": kind, "cpu_backend": "python", **model},
        "participation": {"kind": "full"}, "local": {"steps": STEPS, "batch_size": "full", "learning_rate": RATE}, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("tasks")
    (folder / "tasks.py").write_text(TASKS)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    return run_all(home, "tasks.py", {
        "tokens": experiment("Tokens", evaluation={"per_client": True, "objective": "uniform"}),
        "pieces": experiment("Tokens", {"micro_batch": 3}, evaluation={"objective": "uniform"}),
        "python": experiment("Tokens", {"micro_batch": 3}, algorithm={"name": "Plain"}, evaluation={"objective": "uniform"}),
        "loop": experiment("Tokens", algorithm={"name": "Loop"}, evaluation={"objective": "uniform"}),
        "normed": experiment("Normed"),
        "rare": experiment("Rare"),
        "imbalanced": experiment("Imbalanced"),
        "inspecting": experiment("Pairs", algorithm={"name": "Inspecting"}, rounds=5),
        "contrastive": experiment("Contrastive"),
        "points": experiment("Points", data={"clients": 4, "partition": {"kind": "dirichlet", "alpha": 1}}, evaluation={"metrics": ["f1"]}),
        "reseeded": experiment("Points", seed=5),
        "sites": experiment("Sites", data={"clients": 3}, evaluation={"personalised": True}),
        "grouped": experiment("Grouped", data={}),
        "noisy": experiment("Noisy", local=BATCHES),
        "noisy-sam": experiment("Noisy", local=BATCHES, algorithm={"name": "fedsam", "rho": 1e-9}),
    })


def federated(home, kind):
    """FedAvg on the two halves of the task's samples, in plain PyTorch. Returns the task, the model, and its losses on halves and test set."""
    task = runpy.run_path(str(home / "tasks.py"))[kind]()
    model, data = task.model(), task.data(True)
    halves = [[data[i] for i in half] for half in np.array_split(range(len(data)), 2)]

    def loss(samples):
        return task.loss(model, task.collate(samples))

    for _ in range(ROUNDS):
        before, ends = {name: value.clone() for name, value in model.train().state_dict().items()}, []
        for half in halves:
            model.load_state_dict(before)
            optimiser = torch.optim.SGD([p for p in model.parameters() if p.requires_grad], RATE)
            for _ in range(STEPS):
                optimiser.zero_grad()
                loss(half).backward()
                optimiser.step()
            ends.append({name: value.double().clone() for name, value in model.state_dict().items()})
        model.load_state_dict({name: (ends[0][name] + ends[1][name]) / 2 for name in before})
    return task, model.eval(), [loss(samples).item() for samples in (*halves, list(task.data(False)))]


@pytest.mark.parametrize(("name", "kind"), [*((name, "Tokens") for name in ("tokens", "pieces", "python", "loop")), ("normed", "Normed")])
def test_training_and_evaluation_match_a_plain_loop(home, runs, name, kind):
    _, model, (first, second, test) = federated(home, kind)
    torch.testing.assert_close(runs[name].state_dict(), dict(model.state_dict()), atol=1e-6, rtol=1e-6)
    assert (runs[name]["train_loss"][-1], runs[name]["test_loss"][-1]) == pytest.approx(((first + second) / 2, test), rel=1e-5)


def test_a_loss_with_class_weights_gets_its_whole_batch(home, runs):
    torch.testing.assert_close(runs["rare"].state_dict(), dict(federated(home, "Rare")[1].state_dict()), atol=1e-6, rtol=1e-6)


def test_a_python_algorithm_trains_on_the_batch_as_it_has_changed_it(home, runs):
    x = runpy.run_path(str(home / "tasks.py"))["points"](70, 0).tensors[0]
    assert runs["inspecting"].model()(x).argmax(1).tolist() == [0] * 70


def test_the_parts_of_a_random_split_do_not_overlap(home):
    data = TaskData(runpy.run_path(str(home / "tasks.py"))["Divided"](), {})
    assert len({tuple(x.tolist()) for number in range(4) for x, _ in data.dataset(number)}) == 40


def test_an_attribute_that_a_script_has_set_is_sent_as_an_option():
    class Wide(starling.Task):
        width: int = 4

    Wide.width = 32
    assert Definitions().plain("model", {"kind": Wide}) == {"width": 32, "kind": "Wide"}


def test_only_trained_tensors_are_sent_and_stored(runs):
    assert list(runs["tokens"].parameters) == ["head.weight", "head.bias"]
    assert runs["tokens"]["bytes_up"][0] == 2 * 4 * (6 * 20 + 20)
    assert "parallelism: 1\n" in (runs["tokens"].path / "experiment.yaml").read_text()


def test_a_metric_is_averaged_by_weight(home, runs):
    labels = [token for sample in runpy.run_path(str(home / "tasks.py"))["Tokens"]().data(False) for token in sample[1:]]
    assert runs["pieces"]["test_mean_label"][-1] == pytest.approx(np.mean(labels), rel=1e-6)
    assert np.isnan(runs["pieces"]["test_accuracy"]).all()


@pytest.mark.parametrize("name", ["points", "reseeded"])
def test_the_restored_model_has_the_reported_accuracy(home, runs, name):
    x, y = runpy.run_path(str(home / "tasks.py"))["points"](70, 0).tensors
    z = runs[name].model()(x)
    assert runs[name]["test_accuracy"][-1] == pytest.approx((z.argmax(1) == y).double().mean().item())
    assert runs[name]["test_loss"][-1] == pytest.approx(F.cross_entropy(z, y).item(), rel=1e-5)


def test_a_model_with_other_frozen_tensors_is_not_restored(home, runs):
    class Other(runpy.run_path(str(home / "tasks.py"))["Points"]):
        def model(self):
            torch.rand(1)
            return super().model()

    with pytest.raises(ValueError, match="other frozen tensors"):
        runs["points"].model(Other)


def test_clients_keep_their_datasets_or_groups(runs):
    for name, samples in ("sites", [10, 11, 12]), ("grouped", [30, 170]):
        assert np.genfromtxt(runs[name].path / "clients.csv", delimiter=",", names=True)["samples"].tolist() == samples
    assert np.load(runs["sites"].path / "personal_clients.npz")["personal_loss"].shape[1] == 3


def test_two_gradients_of_one_batch_see_the_same_random_numbers(runs):
    for name, values in runs["noisy"].parameters.items():
        assert runs["noisy-sam"].parameters[name] == pytest.approx(values, abs=1e-6)


def test_notes_name_a_loss_that_mixes_samples_and_statistics_of_a_frozen_layer(runs):
    assert "batches are never split" in runs["contrastive"].notes
    assert "to keep pretrained statistics" in runs["imbalanced"].notes
    assert "never split" not in runs["noisy"].notes
    assert runs["tokens"].notes == "Tokens runs in Python, because model.cpu_backend is python."


def test_two_workers_give_the_same_hash_and_other_data_or_frozen_tensors_are_rejected(home, runs):
    resolved = runs["noisy"].path / "experiment.yaml"
    assert run_all(home, "tasks.py", {"two": experiment("Noisy", local=BATCHES, parallelism=2)})["two"].hash == runs["noisy"].hash
    (home / "other.py").write_text(TASKS.replace("manual_seed(seed)", "manual_seed(seed + 1)").replace("manual_seed(1)", "manual_seed(2)"))
    code, output = call("run", "other.py", resolved, runs["tokens"].path / "experiment.yaml", cwd=home)
    assert code == 2 and "data.sha256" in output and "model.base_sha256" in output, output


def test_what_would_be_computed_wrongly_is_rejected_with_its_remedy(home):
    rejected = {
        "define weight(self, batch)": experiment("Unweighted"),
        "set model.loss to half_squared_error": experiment("Regression"),
        "Summed.loss returns a sum": experiment("Summed"),
        "the batches of Normed cannot be split": experiment("Normed", {"micro_batch": 4}),
        "the batches of Contrastive cannot be split": experiment("Contrastive", {"micro_batch": 4}),
        "can define labels(self, data)": experiment("Tokens", data={"clients": 2, "partition": {"kind": "dirichlet", "alpha": 1}}),
        "evaluation.metrics: f1 needs labels": experiment("Tokens", evaluation={"metrics": ["f1"]}),
        "evaluation.stop_at_accuracy: Tokens has no accuracy": experiment("Tokens", evaluation={"stop_at_accuracy": 0.5}),
        "normalise them in its data method": experiment("Points", data={**HALVES, "normalise": {}}),
        "keeps its samples in Python": experiment("Points", attack={"kind": "label_flip", "count": 1}),
        "use source: Points": {**experiment("Points"), "data": {"source": "digits", "clients": 2}},
        "use kind: Points": {**experiment("Points"), "model": {"kind": "Tagger"}},
    }
    code, output = call("run", "tasks.py", *write_all(home, {f"bad{i}": keys for i, keys in enumerate(rejected.values())}), cwd=home)
    assert code == 2
    assert [message for message in rejected if message not in " ".join(output.split())] == [], output


@pytest.mark.parametrize(("example", "packages"), [("segmentation", []), ("resnet", ["torchvision"]), ("lora", ["transformers", "peft"])])
def test_an_example_trains(folder, monkeypatch, example, packages):
    if not all(map(can_train_models_of, packages)):
        pytest.skip(f"{example}.py needs the current PyTorch with {' and '.join(packages)}")
    monkeypatch.syspath_prepend(str(ROOT / "examples" / "tasks"))
    keys = importlib.import_module(example).EXPERIMENT
    run = starling.run(keys, rounds=2, local={**keys["local"], "epochs": None, "steps": 2}, evaluation={"every": 1})
    assert run["train_loss"][1] != run["train_loss"][0] and np.isfinite(run["test_loss"]).all()
    if example == "lora":
        run.model().save_pretrained(folder / "adapter")
        saved = tensors.read(folder / "adapter" / "adapter_model.safetensors")
        assert sum(tensor.sum() for tensor in saved.values()) == pytest.approx(sum(array.sum() for array in run.parameters.values()), rel=1e-4)
