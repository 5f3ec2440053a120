"""State that Starling does not carry is an error, a cache is none, and a task's `state` is averaged as in a plain loop."""

import copy
import json
import runpy

import pytest
import torch
from conftest import call, run_all, write_all

import starling

PLUG_IN = """
import copy

import numpy as np
import starling
import torch
from torch import nn
from torch.nn import functional as F
from torch.utils.data import TensorDataset

class Plain(starling.Task):
    def model(self):
        torch.manual_seed(1)
        return nn.Linear(4, 4)

    def data(self, train, client):
        x = torch.randn(16, 4, generator=torch.Generator().manual_seed(2 * client + train))
        self.last_client = client
        return TensorDataset(x, x.argmax(1))

    def loss(self, model, batch):
        return F.cross_entropy(model(batch[0]), batch[1])

class Pair(nn.Module):
    def __init__(self):
        super().__init__()
        torch.manual_seed(1)
        self.student = nn.Linear(4, 4)
        self.teacher = copy.deepcopy(self.student).requires_grad_(False)

    def forward(self, x):
        return self.teacher(x)

class Undeclared(Plain):
    def model(self):
        return Pair()

    def loss(self, model, batch):
        if model.training:
            for slow, fast in zip(model.teacher.parameters(), model.student.parameters()):
                slow.data.lerp_(fast.data, 0.1)
        scores = model.student(batch[0])
        return F.cross_entropy(scores, batch[1]) + 0.1 * F.mse_loss(scores, model(batch[0]))

class Teacher(Undeclared):
    state = ["teacher.*"]

def train(task, model, batches, optimizer):
    for batch in batches:
        optimizer.zero_grad()
        task.loss(model, batch).backward()
        optimizer.step()

class UndeclaredFit(Undeclared):
    def fit(self, model, loader, step):
        train(self, model, loader, torch.optim.SGD(model.student.parameters(), step.rate))

class TeacherFit(UndeclaredFit):
    state = ["teacher.*"]

class KeptOptimizer(Plain):
    adam = None

    def fit(self, model, loader, step):
        self.adam = self.adam or torch.optim.Adam(model.parameters(), 0.01)
        train(self, model, loader, self.adam)

class Counter(Plain):
    calls = 0

    def loss(self, model, batch):
        self.calls += model.training
        return super().loss(model, batch) * min(1, self.calls / 100)

STEPS = [0]

class GlobalCounter(Plain):
    def loss(self, model, batch):
        STEPS[0] += model.training
        return super().loss(model, batch) / (1 + STEPS[0])

class Log(Plain):
    def __init__(self):
        self.sizes = []

    def loss(self, model, batch):
        self.sizes.append(len(batch[0]))
        return super().loss(model, batch)

class UnseededLog(Log):
    def loss(self, model, batch):
        noise = torch.tensor(np.random.default_rng().normal(size=batch[0].shape)).float()
        return super().loss(model, (batch[0] + model.training * noise, batch[1]))

class Bounded(nn.Linear):
    def __init__(self, features=4, classes=4):
        super().__init__(features, classes)

    def forward(self, x):
        self.weight.data = torch.renorm(self.weight.data, 2, 0, 0.1)
        return super().forward(x.flatten(1))

class MaxNorm(Plain):
    def model(self):
        return Bounded()

class Centred(nn.Linear):
    centre = 0

    def forward(self, x):
        if self.training:
            self.centre = x.mean(0)
        return super().forward(x - self.centre)

class Unsaved(Plain):
    def model(self):
        return Centred(4, 4)

class Complex(Plain):
    def model(self):
        return nn.Linear(4, 4, dtype=torch.cfloat)

    def loss(self, model, batch):
        return model(batch[0].cfloat()).abs().mean()

class Heads(Plain):
    def model(self):
        return nn.ModuleList([nn.Linear(4, 4), nn.Linear(4, 4)])

    def loss(self, model, batch, step):
        return sum(Plain.loss(self, head, batch) for head in model[:1 if step.client == 2 else 2])

class Outside(Plain):
    def __init__(self):
        self.scale = nn.Parameter(torch.ones(1))

    def loss(self, model, batch):
        return super().loss(model, batch) * self.scale

class Delayed(Plain):
    def loss(self, model, batch, step):
        model.bias.requires_grad_(step.round >= 3)
        return super().loss(model, batch)

class Thawing(Delayed):
    def model(self):
        model = super().model()
        model.bias.requires_grad_(False)
        return model

class Repeating(Plain):
    def fit(self, model, loader, step):
        train(self, model, [*loader, *loader], torch.optim.SGD(model.parameters(), step.rate))

class SelfTraining(nn.Linear):
    def train(self, inputs, labels):
        pass

class Overriding(Plain):
    def model(self):
        return SelfTraining(4, 4)

class Normed(Plain):
    def model(self):
        return nn.Sequential(nn.BatchNorm1d(4), nn.Linear(4, 4))

class OwnGenerator(Plain):
    def __init__(self):
        self.generator = np.random.default_rng(0)

    def loss(self, model, batch):
        return F.cross_entropy(model(batch[0] + self.generator.normal()), batch[1])

class Reseeding(OwnGenerator):
    def loss(self, model, batch):
        self.generator = np.random.default_rng(np.random.randint(2**31))
        return super().loss(model, batch)

class RandomSum(Plain):
    def loss(self, model, batch):
        return F.cross_entropy(model(batch[0] + 0.01 * torch.randn_like(batch[0])), batch[1], reduction="sum")

class TrainsCopy(Normed):
    returns: str = "nothing"

    def fit(self, model, loader, step):
        local = copy.deepcopy(model)
        train(self, local, loader, torch.optim.SGD(local.parameters(), step.rate))
        if self.returns == "parameters":
            nn.utils.vector_to_parameters(nn.utils.parameters_to_vector(local.parameters()), model.parameters())
        if self.returns == "state":
            model.load_state_dict(local.state_dict())

class TrainsOriginal(Normed):
    def fit(self, model, loader, step):
        train(self, model, loader, torch.optim.SGD(model.parameters(), step.rate))

class OwnOption(Plain):
    state: str = "Ohio"

class Wide(Plain):
    width: int = 2

    def __init__(self):
        self.hidden = 2 * self.width

    def model(self):
        return nn.Sequential(nn.Linear(4, self.hidden), nn.Linear(self.hidden, 4))

class Halved(starling.Algorithm):
    rate: float = 1.0

    def __init__(self):
        self.half = self.rate / 2

    def server(self, t, x, *, dx):
        return dict(x=x + self.half * dx)

class Velocity(starling.Algorithm):
    def __init__(self):
        self.velocity = {}

    def client(self, f, x):
        return dict(dx=self.velocity.setdefault(f.client, torch.zeros_like(x)).lerp_(super().client(f, x)["dx"], 0.1))

class ServerMomentum(starling.Algorithm):
    m = 0

    def server(self, t, x, *, dx):
        self.m = 0.9 * self.m + dx
        return dict(x=x + self.m)

class Packed(starling.Algorithm):
    scale: float = 1.0

    def client(self, f, x):
        return dict(dx=self.scale * f.pack(super().client(f, x)["dx"]))

class PackedLog(Packed):
    seen = []

    def client(self, f, x):
        self.seen.append(f.client)
        return super().client(f, x)

class Number(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=1.0)

class Freezing(starling.Algorithm):
    def client(self, f, x):
        model = f.model(x)
        assert model.bias.requires_grad
        model.bias.requires_grad = False
        train(Plain(), model, (batch.inputs for batch in f.batches()), torch.optim.SGD(model.parameters(), f.rate))
        return dict(dx=f.vector() - x)

class Aliasing(starling.Algorithm):
    def client(self, f, x):
        anchor, model = f.model(x), f.model(x)
        return dict(dx=f.vector() - x)

class Copying(starling.Algorithm):
    loads: bool = False

    def client(self, f, x):
        original = f.model(x)
        model = copy.deepcopy(original)
        train(Plain(), model, (batch.inputs for batch in f.batches()), torch.optim.SGD(model.parameters(), f.rate))
        if self.loads:
            original.load_state_dict(model.state_dict())
        return dict(dx=nn.utils.parameters_to_vector(model.parameters()) - x)

class Referring(Plain):
    # A worker keeps an equal model, and its findings, for the next experiment.
    variant: int = 0

    def model(self):
        return Pair()

    def loss(self, model, batch):
        return super().loss(model.student, batch)

    def outputs(self, model, batch):
        return model.student(batch[0])

class Refreshing(starling.Algorithm):
    first_round: int = 1

    def client(self, f, x):
        if f.round >= self.first_round:
            model = f.model(x)
            for reference, trained in zip(model.teacher.parameters(), model.student.parameters()):
                reference.data.copy_(trained.data + 1)
        return super().client(f, x)

class Misnamed(starling.Algorithm):
    def aggregate(self, t, x, *, dx):
        raise RuntimeError

class Small(Normed):
    def collate(self, samples):
        assert len(samples) <= 4
        return super().collate(samples)

class Autocast(Plain):
    def loss(self, model, batch):
        with torch.autocast("cpu", torch.bfloat16):
            scores = model(batch[0])
        return F.cross_entropy(scores, batch[1]).float()

class Doubling(Plain):
    def loss(self, model, batch):
        return super().loss(model, (2 * batch[0], batch[1]))

class InPlace(Plain):
    def collate(self, samples, train):
        with open("reads.txt", "a") as file:
            file.write("x" * train)
        return super().collate(samples)

    def loss(self, model, batch):
        return super().loss(model, (batch[0].mul_(2), batch[1]))
"""

LOCAL = {"steps": 3, "batch_size": "full", "learning_rate": 0.3}
COMPRESSED = {"model": {"kind": "linear"}, "compression": {"up": {"kind": "top_k", "k": 50, "error_feedback": True}}}


def experiment(kind, algorithm="fedavg", options=None, **keys):
    return {
        "data": {"source": kind, "clients": 3}, "model": {"kind": kind, **(options or {})}, "local": LOCAL, "participation": {"kind": "full"},
        "algorithm": {"name": algorithm} if isinstance(algorithm, str) else algorithm, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    path = tmp_path_factory.mktemp("state")
    (path / "plug.py").write_text(PLUG_IN)
    return path


@pytest.fixture(scope="module")
def runs(home):
    found = run_all(home, "plug.py", {
        **{kind: experiment(kind) for kind in ("Plain", "Teacher", "TeacherFit", "Log", "UnseededLog", "Reseeding", "TrainsOriginal")},
        **{name: experiment("Plain", name) for name in ("Freezing", "Misnamed")},
        **{name: {**COMPRESSED, "algorithm": {"name": name}} for name in ("Packed", "PackedLog")},
        **{kind: experiment(kind, "fedspeed", local={**LOCAL, "batch_size": 4}) for kind in ("Doubling", "InPlace", "Small")},
        "short": experiment("Teacher", rounds=2),
        "Copying": experiment("Normed", {"name": "Copying", "loads": True}, evaluation={"personalised": True}),
        "TrainsCopy": experiment("TrainsCopy", options={"returns": "state"}),
        "frozen": experiment("TrainsCopy", options={"returns": "parameters", "buffers": {"kind": "frozen"}}),
        "Heads": experiment("Heads", local={**LOCAL, "weight_decay": 0.1}),
        "OwnOption": experiment("OwnOption", options={"state": "*"}),
        "Wide": experiment("Wide", options={"width": 5}),
        "Halved": experiment("Plain", {"name": "Halved", "rate": 2}),
        "Autocast": experiment("Autocast", options={"micro_batch": 4}),
        "two": experiment("Teacher", parallelism=2),
        **{f"delayed-{rounds}": experiment("Delayed", rounds=rounds) for rounds in (2, 3)},
    })
    for run in found.values():
        run.notes += "\n".join(run.manifest.get("observations", []))
    return found


@pytest.mark.parametrize("name", ["Teacher", "TeacherFit"])
def test_a_declared_teacher_is_averaged_and_saved_as_in_a_plain_loop(home, runs, name):
    code = runpy.run_path(str(home / "plug.py"))
    task = code[name]()
    plain = task.model()
    for _ in range(4):
        models = [copy.deepcopy(plain) for _ in range(3)]
        for client, model in enumerate(models):
            code["train"](task, model, 3 * [task.data(True, client).tensors], torch.optim.SGD(model.student.parameters(), 0.3))
        plain.load_state_dict({key: sum(model.state_dict()[key] for model in models) / 3 for key in plain.state_dict()})

    torch.testing.assert_close(runs[name].model(code[name]).state_dict(), plain.state_dict(), rtol=0, atol=1e-5)
    assert "teacher" not in runs[name].notes


def test_a_declared_teacher_has_one_hash_with_two_workers_and_after_resuming(home, runs):
    code, output = call("resume", "plug.py", runs["short"].path, "--rounds", 4, cwd=home)
    assert code == 0, output
    assert starling.load(runs["short"].path).hash == runs["two"].hash == runs["Teacher"].hash


WRONG = [
    (experiment("Undeclared"), ["frozen parameter teacher.weight", 'state = ["teacher.*"]']),
    (experiment("UndeclaredFit"), ["frozen parameter teacher.weight"]),
    (experiment("KeptOptimizer"), ["KeptOptimizer.adam", "inside fit"]),
    (experiment("Counter"), ["Counter.calls", "`step`"]),
    (experiment("GlobalCounter"), ["plug.STEPS"]),
    (experiment("MaxNorm"), ["trained parameter weight"]),
    ({"model": {"kind": "Bounded"}}, ["trained parameter weight"]),
    (experiment("Unsaved"), ["saved model", "model.centre"]),
    ({"model": {"kind": "linear"}, "algorithm": {"name": "Velocity"}}, ["Velocity.velocity", "keyword-only"]),
    (experiment("Plain", "ServerMomentum"), ["ServerMomentum.m", "positional"]),
    (experiment("Plain", {"name": "Packed", "scale": 0}), ["'dx' is not the packed one"]),
    (experiment("Outside"), ["Outside.scale: these parameters get gradients"]),
    (experiment("Plain", "Aliasing"), ["anchor and model are the same module", "copy=True"]),
    (experiment("Thawing"), ["bias was frozen when the model was created"]),
    (experiment("Repeating", "fednova"), ["Repeating.fit does not make exactly one pass"]),
    (experiment("OwnGenerator"), ["OwnGenerator.generator", "use the global generators"]),
    (experiment("Normed", "Copying"), ["left the changing buffers untouched", "state_dict()"]),
    (experiment("Plain", "Number"), ["Number.client: 'dx' is a float"]),
]
UNTRAINABLE = [
    (experiment("Complex"), ["weight is complex", "view_as_real"]),
    (experiment("Overriding"), ["SelfTraining.train replaces"]),
    (experiment("RandomSum"), ["returns a sum over the batch"]),
    (experiment("TrainsCopy"), ["neither calls nor changes its argument"]),
    (experiment("TrainsCopy", options={"returns": "parameters"}), ["not its running statistics"]),
]


@pytest.mark.parametrize(("cases", "expected_code"), [(WRONG, 1), (UNTRAINABLE, 2)])
def test_what_would_make_a_result_wrong_is_an_error(home, cases, expected_code):
    files = write_all(home, {f"wrong{i}": keys for i, (keys, _) in enumerate(cases)})

    code, output = call("run", "plug.py", *files, cwd=home)

    errors = [line for line in output.splitlines() if line.startswith("error: ")]
    assert (code, len(errors)) == (expected_code, len(cases)), output
    for error, (_, words) in zip(errors, cases):
        assert all(word in error for word in words), error


@pytest.mark.parametrize(("name", "text"), [
    ("UnseededLog", "UnseededLog.sizes: this changes"),
    ("Copying", "the global model is evaluated"),
    ("Heads", "no gradient in a step, such as 1.weight"), ("Misnamed", "nothing calls aggregate"),
])
def test_what_may_be_harmless_gets_a_note(runs, name, text):
    assert text in runs[name].notes


# The change is found in call 1, which is repeated, in call 4, which is not, or by the check after the last round.
def test_a_frozen_reference_model_that_an_algorithm_overwrites_gets_only_a_note(home):
    refreshing = {f"from{n}": experiment("Referring", {"name": "Refreshing", "first_round": n}, {"variant": n}) for n in (1, 2, 3)}
    found = run_all(home, "plug.py", {**refreshing, "without": experiment("Plain", "Misnamed")})
    for name in refreshing:
        assert "the algorithm overwrites teacher.weight" in "".join(found[name].manifest["observations"]), name
        assert found[name].hash == found["without"].hash


def test_the_checks_leave_correct_programs_alone(runs):
    assert runs["Log"].hash == runs["OwnOption"].hash == runs["Plain"].hash
    assert runs["PackedLog"].hash == runs["Packed"].hash
    assert [note for note in runs["Plain"].notes.splitlines() if "Plain" in note] == ["Plain runs in Python, because it defines loss."]
    assert "state" not in runs["OwnOption"].notes
    assert "sizes" not in runs["Log"].notes
    assert "generator" not in runs["Reseeding"].notes


def test_a_trained_copy_whose_state_is_loaded_equals_the_trained_original(runs):
    assert runs["TrainsCopy"].hash == runs["TrainsOriginal"].hash
    assert runs["Copying"].parameters["0.running_mean"].all()
    assert not runs["frozen"].model().state_dict()["0.running_mean"].any()


def test_a_run_of_an_earlier_worker_continues_with_a_note(home):
    call("run", "plug.py", *write_all(home, {"earlier": experiment("Undeclared", name="earlier")}), cwd=home)
    [path] = (home / "runs" / "earlier").glob("*/manifest.json")
    manifest = json.loads(path.read_text())
    manifest["packages"]["Starling Python worker"] = "2"
    path.write_text(json.dumps(manifest))

    code, output = call("resume", "plug.py", path.parent, cwd=home)

    assert code == 0 and "note: Undeclared: training changes the frozen parameter" in output, output
    assert starling.load(path.parent).manifest["packages"]["Starling Python worker"] == "2"


def test_a_layer_that_a_loop_freezes_keeps_its_value(runs):
    torch.manual_seed(1)
    first = torch.nn.Linear(4, 4)
    assert runs["Freezing"].parameters["bias"].tolist() == first.bias.tolist()
    assert runs["Freezing"].parameters["weight"].tolist() != first.weight.tolist()


def test_a_layer_that_is_created_unfrozen_trains_from_the_round_that_thaws_it(runs):
    torch.manual_seed(1)
    first = torch.nn.Linear(4, 4).bias.tolist()
    assert runs["delayed-2"].parameters["bias"].tolist() == first != runs["delayed-3"].parameters["bias"].tolist()


def test_init_sees_the_options(runs):
    assert runs["Wide"].model()[0].out_features == 10
    assert runs["Halved"].hash == runs["Misnamed"].hash


def test_evaluation_follows_the_batch_size_and_a_bfloat16_loss_can_be_split(runs):
    assert runs["Small"]["test_loss"][-1] < runs["Small"]["test_loss"][0]
    assert runs["Autocast"]["test_loss"] == pytest.approx(runs["Plain"]["test_loss"], abs=0.02)


def test_two_gradients_of_a_step_read_its_batch_once(home, runs):
    steps = 4 * 3 * LOCAL["steps"]
    assert steps <= len((home / "reads.txt").read_text()) <= steps + 3
    assert runs["InPlace"].hash == runs["Doubling"].hash
