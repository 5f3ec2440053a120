"""The terms of f.train, and what a worker leaves out for speed."""

import os
import sys
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import call, run_all, write_all
from test_served_code import Server

PLUG_IN = """
import starling
import torch
from torch import nn

def Net(width: int = 16, dropout: float = 0.0):
    return nn.Sequential(nn.Flatten(), nn.Linear(64, width), nn.ReLU(), *[nn.Dropout(dropout)] * (dropout > 0), nn.Linear(width, 10))

class OwnOptimizer(starling.Task):
    def model(self):
        return nn.Linear(3, 3)

    def data(self, train):
        return [(torch.eye(3)[i % 3] + i / 30, i % 3) for i in (range(30) if train else range(30, 60))]

    def optimizer(self, model, rate):
        return torch.optim.Adam(model.parameters(), rate)

class OwnFit(starling.Task):
    model, data = OwnOptimizer.model, OwnOptimizer.data

    def fit(self, model, loader, step):
        optimizer = torch.optim.SGD(model.parameters(), 0.1)
        for inputs, labels in loader:
            optimizer.zero_grad()
            nn.functional.cross_entropy(model(inputs), labels).backward()
            optimizer.step()

class Terms(starling.Algorithm):
    mu: float = 0.3
    drifts: bool = True
    cut: int = 0

    def client(self, f, x):
        start, drift = x.clone(), 0.2 * x.flip(0)[self.cut:]
        y = f.train(x, mu=self.mu, drift=drift if self.drifts else None)
        assert torch.equal(x, start) and torch.equal(drift, 0.2 * x.flip(0))
        return dict(dx=y - x)

class Loop(starling.Algorithm):
    def client(self, f, x):
        y, m = x.clone(), 0
        for batch in f.batches():
            m = f.momentum * m + f.gradient(y, batch) + 0.3 * (y - x) + 0.2 * x.flip(0)
            y -= f.rate * m
        return dict(dx=y - x)

class Lending(Loop):
    def client(self, f, x):
        f.model(x)
        return super().client(f, x)

class Empty(starling.Algorithm):
    def client(self, f, x):
        assert x.dim() == 1
        x.unsqueeze_(0)
        f.log(fills=float(torch.utils.deterministic.fill_uninitialized_memory))
        return dict(dx=0 * x[0])
"""
MOMENTUM = {"local": {"steps": 3, "batch_size": 16, "learning_rate": 0.1, "momentum": 0.5}}
CASES = {"native": ("native", {}), "python": ("python", {}), "native-momentum": ("native", MOMENTUM), "python-momentum": ("python", MOMENTUM)}


TWO_STEPS = {"steps": 2, "batch_size": 4, "learning_rate": 0.1}


def keys(name, backend="native", model={}, **options):
    return {"rounds": 2, "algorithm": {"name": name, **options}, "model": {"kind": "Net", "cpu_backend": backend, **model}}


@pytest.fixture(autouse=True)
def code(folder):
    Path("net.py").write_text(PLUG_IN)


def test_both_terms_equal_the_explicit_loop_and_mu_equals_fedprox(folder):
    experiments = {f"{name}-{case}": {**keys(name, backend), **more} for name in ("Terms", "Loop") for case, (backend, more) in CASES.items()}
    proximal = {"mu": keys("Terms", drifts=False, weighting="samples"), "fedprox": keys("fedprox", mu=0.3, weighting="samples")}

    runs = run_all(folder, "net.py", {**experiments, **proximal})

    for case in CASES:
        for name, expected in runs[f"Loop-{case}"].parameters.items():
            np.testing.assert_allclose(runs[f"Terms-{case}"].parameters[name], expected, rtol=0, atol=1e-5)
    assert runs["mu"].hash == runs["fedprox"].hash != runs["Terms-native"].hash


@pytest.mark.parametrize(("options", "task", "expected"), [
    ({"mu": -1.0}, None, "mu of f.train is -1.0, but must be finite and at least 0"),
    ({"cut": 1}, None, "takes a flat tensor of shape (1210,), but got shape (1209,)"),
    ({"drifts": False}, "OwnFit", "cannot add mu or drift"),
    ({"mu": 0.0}, "OwnOptimizer", "cannot add mu or drift"),
])
def test_terms_that_cannot_be_applied_are_rejected(folder, options, task, expected):
    of_task = {"data": {"source": task, "clients": 4}, "model": {"kind": task}, "local": TWO_STEPS} if task else {}

    code, output = call("run", "net.py", *write_all(folder, {"wrong": {**keys("Terms", "python", **options), **of_task}}), cwd=folder)

    assert code != 0 and expected in output and "net.py:" in output, output


def test_a_server_applies_the_terms_and_keeps_them_from_earlier_silos(folder):
    local = run_all(folder, "net.py", {"terms": {**keys("Terms"), "model": {"kind": "linear"}}})["terms"]
    server = Server()
    server.start("net.py")
    try:
        name = server.submit("net.py", "terms.yaml")
        assert server.finish(name)["final_hash"] == local.hash
    finally:
        server.stop()


# After f.model, gradients are accumulated and copied, and zlib computes the seed of dropout.
def test_moved_gradients_and_the_crc_of_the_engine_change_no_bit(folder):
    runs = run_all(folder, "net.py", {name: {**keys(name, "python", {"width": 1400, "dropout": 0.5}), **MOMENTUM} for name in ("Loop", "Lending")})

    assert runs["Loop"].hash == runs["Lending"].hash


@pytest.mark.skipif(not hasattr(torch.utils, "deterministic"), reason="this PyTorch does not fill new tensors")
def test_only_checked_calls_fill_new_tensors_and_each_call_gets_new_arguments(folder):
    fills = run_all(folder, "net.py", {"empty": {**keys("Empty"), "model": {"kind": "linear"}, "rounds": 8}})["empty"]["fills"]

    assert fills[0] > 0 and min(fills) == 0


def test_a_study_starts_python_once_although_its_runs_outlast_the_idle_time_of_a_server(folder, monkeypatch):
    Path("python").write_text(f'#!/bin/sh\necho >>"{folder}/starts"\nexec "{sys.executable}" "$@"\n')
    os.chmod("python", 0o755)
    monkeypatch.setenv("STARLING_TEST_FORKS", "")
    long = {**keys("fedavg", model={"width": 512}), "local": {"steps": 8000, "batch_size": 16, "learning_rate": 0.01}}

    code, output = call("run", "net.py", *write_all(folder, {"long": long}), "--seeds", "2", cwd=folder, python=folder / "python")

    assert code == 0, output
    assert Path("starts").read_text() == "\n"
