"""The experiments of the tests of lanes. `./starling test --exhaustive` runs all of them, and CI one of each kind."""

import json
import os

import numpy as np
from conftest import call, write_all
from second_device_python import create_python

import starling

IS_EXHAUSTIVE = os.environ.get("STARLING_TEST_FORM") == "full"

PLUG_IN = """
import starling
import torch
from torch import nn

class Net(nn.Module):
    def __init__(self, p: float = 0.25, momentum: float | None = 0.1):
        super().__init__()
        self.register_buffer("shift", torch.linspace(0, 1, 64))
        self.hidden, self.norm, self.out = nn.Linear(64, 16), nn.BatchNorm1d(16, momentum=momentum or None), nn.Linear(16, 10)
        self.drop = nn.Dropout(p)

    def forward(self, x):
        hidden = self.drop(self.norm(self.hidden(x.flatten(1) - self.shift)).relu())
        return self.out(hidden), hidden

def Dropping():
    return nn.Sequential(nn.Flatten(), nn.Linear(64, 12), nn.Dropout(0.25), nn.Linear(12, 10))

class Work(starling.Task):
    def model(self):
        return nn.Sequential(nn.Linear(4, 8), nn.Tanh(), nn.Dropout(0.1), nn.Linear(8, 3))

    def data(self, train):
        x = torch.randn(96 if train else 12, 4, generator=torch.Generator().manual_seed(int(train)))
        return torch.utils.data.TensorDataset(x, x[:, :3].argmax(1))
"""
# Code for create_python.
WITHOUT_REPLAYS = "import starling._gpu.replays; starling._gpu.replays.read_version = lambda: (2, 13)"
WITHOUT_LANES = "import starling._gpu.replays; starling._gpu.replays.read_version = lambda: (2, 9)"
SHUFFLED = "import lazy_lanes; lazy_lanes.install(seed=1)"

CLIENTS = 6
ONE_STEP = {"steps": 1, "batch_size": 4, "learning_rate": 0.01}
ALGORITHMS = {
    "fedavg": dict(algorithm={"name": "fedavg"}),
    "fedau": dict(algorithm={"name": "fedau"}),
    "fedspeed": dict(algorithm={"name": "fedspeed"}),
    "dfedsam": dict(algorithm={"name": "dfedsam"}, topology={"kind": "ring"}),
    "onebit": dict(algorithm={"name": "onebit_adam", "warmup_rounds": 1, "tensors": "per_tensor", "padding": "deepspeed"}, local=ONE_STEP),
    "econtrol": dict(algorithm={"name": "econtrol"}, compression={"up": {"kind": "top_k", "fraction": 0.1}}, local=ONE_STEP),
}
IMAGES = {"source": "npz", "path": "images.npz", "clients": 3}
MODELS = {
    "module": dict(model={"kind": "Net"}),
    "task": dict(model={"kind": "Work"}, data={"source": "Work", "clients": CLIENTS}),
    "lenet5": dict(model={"kind": "lenet5"}, data=IMAGES),
    "resnet18": dict(model={"kind": "resnet18", "stem": "pooled"}, data=IMAGES),
}


def experiment(**keys):
    return {
        "rounds": 3, "device": "cuda", "parallelism": "auto", "model": {"kind": "mlp", "hidden": [12]}, "participation": {"kind": "full"},
        "data": {"source": "digits", "train_samples": 96, "test_fraction": 0.02, "clients": CLIENTS},
        "local": {"steps": 3, "batch_size": 4, "learning_rate": 0.05}, "output": {"checkpoint_seconds": 3600}, **keys,
    }


ALL_CASES = {
    **{name: experiment(**keys) for name, keys in ALGORITHMS.items()},
    **{f"{model}-{name}": experiment(**MODELS[model], **ALGORITHMS[name], rounds=2) for model in MODELS for name in ("fedspeed", "dfedsam")},
}
CASES = ALL_CASES if IS_EXHAUSTIVE else {name: ALL_CASES[name] for name in (*ALGORITHMS, "module-fedspeed", "task-dfedsam")}
# These take a process or a server for each run.
FEW_CASES = CASES if IS_EXHAUSTIVE else {name: CASES[name] for name in ("module-fedspeed", "dfedsam")}


def write_inputs(folder):
    (folder / "net.py").write_text(PLUG_IN)
    images = np.random.default_rng(1).normal(size=(30, 3, 16, 16)).astype(np.float32)
    np.savez(folder / "images.npz", X=images[:24], y=np.arange(24) % 3, test_X=images[24:], test_y=np.arange(6) % 3)
    return folder


def train(folder, experiments, code=""):
    """Runs experiments in one process, whose worker first runs `code`. Each Run also has the command's `output`."""
    exit_code, output = call("run", "net.py", *write_all(folder, experiments), "--json", cwd=folder, python=create_python(folder, code))
    assert exit_code == 0, output
    events = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    runs = dict(zip(experiments, (starling.load(event["directory"]) for event in events if event["event"] == "finished"), strict=True))
    for run in runs.values():
        run.output = output
    return runs


def list_hashes(runs):
    return {name: run.hash for name, run in runs.items()}
