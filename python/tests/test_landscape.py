"""The metrics gradient_norm and sharpness, against the whole gradient and Hessian by automatic differentiation in float64."""

import numpy as np
import pytest
import torch
from conftest import call, run_all, write_all
from torch.nn import functional

PLUG_IN = """
import numpy as np
import torch
from torch import nn
import starling

class Net(nn.Sequential):
    def __init__(self):
        super().__init__(nn.Linear(3, 4), nn.BatchNorm1d(4), nn.ReLU(), nn.Dropout(0.3), nn.Linear(4, 3))

class Plain(starling.Task):
    def model(self):
        return Net()

    def data(self, train):
        rows = [torch.tensor(np.load("rows.npz")[name]) for name in "Xy"]
        return torch.utils.data.TensorDataset(*(part if train else part.flip(0) for part in rows))

class Masked(Plain):
    def loss(self, model, batch):
        return nn.functional.cross_entropy(model(batch[0]), batch[1], ignore_index=0)

    def weight(self, batch):
        return (batch[1] != 0).sum()

class Evaluating(Plain):
    def evaluate(self, model, loader):
        return {"loss": 1}

class Distances(nn.Linear):
    def __init__(self):
        super().__init__(3, 3)

    def forward(self, x):
        return self.bias - torch.cdist(x, self.weight, p=3)

class Smoothed(nn.Linear):
    def __init__(self):
        super().__init__(3, 3)
        self.loss = nn.CrossEntropyLoss(label_smoothing=0.1)

class Logging(starling.Algorithm):
    def client(self, f, x):
        f.log(gradient_norm=7)
        return dict(dx=f.train(x) - x)
"""
X = np.random.default_rng(0).normal(size=(400, 3)).astype(np.float32)
Y = X.argmax(1)
SIZES = [20, 80, 300]
LAMBDA = 0.1
PENALTIES = {"l2": lambda x: x * x / 2, "l1": torch.abs, "nonconvex": lambda x: x * x / (1 + x * x)}
MLP = {"kind": "mlp", "hidden": [4]}


def experiment(model, objective="uniform", penalty=None, source=None, metrics=("gradient_norm", "sharpness"), **keys):
    data = {"source": source, "clients": len(SIZES)} if source else {"source": "npz", "path": "rows.npz"}
    return {
        "rounds": 2, "data": {**data, "partition": {"kind": "file", "path": "rows.npz"}},
        "model": {**model, "regulariser": {"kind": penalty, "lambda": LAMBDA}} if penalty else model,
        "local": {"steps": 3, "batch_size": 10, "learning_rate": 0.2}, "participation": {"kind": "full"},
        "evaluation": {"objective": objective, **({"metrics": metrics} if metrics else {})}, **keys,
    }


CASES = {
    "least-squares": experiment({"kind": "linear", "loss": "half_squared_error"}),
    "uniform": experiment(MLP, penalty="l2"),
    "samples": experiment(MLP, "samples", penalty="nonconvex"),
    "nodes": experiment(MLP, penalty="l1", algorithm={"name": "dfedsam"}, topology={"kind": "ring"}),
    "frozen": experiment({**MLP, "parts": {"frozen": ["0.weight"]}}),
    "translated": experiment({"kind": "Net", "cpu_backend": "native"}, penalty="l2"),
    "python": experiment({"kind": "Net", "cpu_backend": "python"}),
    "translated-task": experiment({"kind": "Plain", "cpu_backend": "native"}, source="Plain"),
    "masked": experiment({"kind": "Masked", "cpu_backend": "python"}, source="Masked"),
    "masked-samples": experiment({"kind": "Masked", "cpu_backend": "python"}, "samples", source="Masked"),
}
WITH_BUFFERS = ["translated", "python", "translated-task", "masked"]


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("landscape")
    (folder / "net.py").write_text(PLUG_IN)
    np.savez(folder / "rows.npz", X=X, y=Y, test_X=X, test_y=Y, client=np.repeat(range(3), SIZES))
    return folder


@pytest.fixture(scope="module")
def runs(home):
    plain = {f"{name}-plain": {**CASES[name], "evaluation": {}} for name in WITH_BUFFERS}
    return run_all(home, "net.py", {**CASES, **plain, "logging": experiment(MLP, metrics=(), algorithm={"name": "Logging"})})


def compute_losses(tensors):
    inputs, labels = torch.tensor(X).double(), torch.tensor(Y)
    if "weight" in tensors:
        return (functional.linear(inputs, tensors["weight"], tensors["bias"])[:, 0] - labels) ** 2 / 2
    hidden = functional.linear(inputs, tensors["0.weight"], tensors["0.bias"])
    last = 2
    if "1.weight" in tensors:
        hidden = (hidden - tensors["1.running_mean"]) / (tensors["1.running_var"] + 1e-5).sqrt() * tensors["1.weight"] + tensors["1.bias"]
        last = 4
    return functional.cross_entropy(functional.linear(hidden.relu(), tensors[f"{last}.weight"], tensors[f"{last}.bias"]), labels, reduction="none")


def compute_shares(case):
    weights = torch.tensor(Y != 0).double() if case["model"]["kind"] == "Masked" else torch.ones(len(Y)).double()
    if case["evaluation"]["objective"] == "uniform":
        weights = torch.cat([own / own.sum() for own in weights.split(SIZES)])
    return weights / weights.sum()


@pytest.mark.parametrize("name", CASES)
def test_both_metrics_are_those_of_the_reported_loss(runs, name):
    run, model = runs[name], CASES[name]["model"]
    saved = {key: tensor.double() for key, tensor in run.state_dict().items()}
    trained = [key for key in saved if key.endswith(("weight", "bias")) and key not in model.get("parts", {}).get("frozen", [])]

    def compute_objective(x):
        parts = x.split([saved[key].numel() for key in trained])
        losses = compute_losses({**saved, **{key: part.view_as(saved[key]) for key, part in zip(trained, parts)}})
        penalty = LAMBDA * PENALTIES[model["regulariser"]["kind"]](x).sum() if "regulariser" in model else 0
        return losses @ compute_shares(CASES[name]) + penalty

    x = torch.cat([saved[key].flatten() for key in trained])
    gradient = torch.autograd.functional.jacobian(compute_objective, x).numpy()
    hessian = torch.autograd.functional.hessian(compute_objective, x).numpy()
    assert run["train_loss"][-1] == pytest.approx(compute_objective(x).item(), rel=1e-5)
    assert run["gradient_norm"][-1] == pytest.approx(np.linalg.norm(gradient), rel=1e-5)
    assert run["sharpness"][-1] == pytest.approx(np.linalg.eigvalsh(hessian)[-1], rel=1e-4)
    assert np.isnan(run["sharpness"][0])


@pytest.mark.parametrize("name", WITH_BUFFERS)
def test_they_change_no_buffer_and_no_dropout_mask(runs, name):
    assert (runs[name].path / "model.safetensors").read_bytes() == (runs[f"{name}-plain"].path / "model.safetensors").read_bytes()


def test_a_plug_in_may_log_a_name_that_is_not_requested(runs):
    assert list(runs["logging"]["gradient_norm"]) == [7, 7]


def test_a_missing_derivative_is_rejected_before_training(home):
    files = write_all(home, {
        "evaluating": experiment({"kind": "Evaluating", "cpu_backend": "python"}, source="Evaluating"),
        "distances": experiment({"kind": "Distances", "cpu_backend": "python"}),
        "smoothed": experiment({"kind": "Smoothed", "cpu_backend": "native"}),
    })
    code, output = call("run", "net.py", *files, cwd=home)
    assert code == 2, output
    for reason in "from Evaluating.evaluate", "sharpness cannot be computed for Distances", "own loss; set model.cpu_backend: python":
        assert reason in output, output
