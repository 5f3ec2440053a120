"""Code runs only with consent, and a notebook's globals stay with its author."""

import base64
import shutil
import sys
import zipfile
from pathlib import Path

import pytest
import torch
from conftest import call
from test_served_code import Server, succeed

import starling

LOCAL = {"steps": 1, "batch_size": 8, "learning_rate": 0.1}
EXPERIMENT = """
name: ts
rounds: 1
data: { source: digits, clients: 2 }
model: { kind: torchscript, path: net.pt }
local: { steps: 1, batch_size: 8, learning_rate: 0.1 }
algorithm: { name: fedavg }
"""
CELL = """
SECRET = "hf_0123456789abcdefghijklmnopqrstuvwxyz"

class Net(torch.nn.Linear):
    def __init__(self):
        super().__init__(64, 10)
        assert SECRET

    def forward(self, x):
        return super().forward(x.flatten(1))
"""


def save_module(path):
    torch.jit.script(torch.nn.Sequential(torch.nn.Flatten(), torch.nn.Linear(64, 10))).save(path)


@pytest.mark.skipif(torch.__version__ >= (2, 11), reason="the engine reads the TorchScript of PyTorch 2.10")
def test_a_torchscript_module_runs_only_where_it_was_named_or_accepted(folder):
    save_module("net.pt")
    save_module("other.pt")
    Path("ts.yaml").write_text(EXPERIMENT)
    succeed("run", "ts.yaml", "--seeds", 1, "--out", "study", "--keep-checkpoints")
    [run] = Path("study/ts").iterdir()

    for command, path in ("verify", "study/study.zip"), ("verify", run), ("resume", run):
        code, output = call(command, path)
        assert code == 2 and f"starling {command} net.pt {path}" in output, output
    assert "another version" in call("verify", "other.pt", run)[1]
    assert "identical" in succeed("verify", "net.pt", "study/study.zip")
    assert b"starling verify net.pt ../study.zip" in zipfile.ZipFile("study/study.zip").read("README.txt")
    assert len(starling.resume(run, rounds=2)["round"]) == 2

    server = Server()
    server.start()
    try:
        code, output = call("submit", "ts.yaml", *server.options)
    finally:
        server.stop()
    assert code == 2 and "start the server with --accept-code" in output, output


def test_the_package_of_a_notebook_has_none_of_its_globals(folder):
    pytest.importorskip("cloudpickle")
    notebook = type(sys)("__notebook__")
    notebook.torch = torch
    exec(CELL, vars(notebook))

    starling.study(
        {"a": {"algorithm.name": "fedavg"}}, seeds=1, out="study", rounds=1, local=LOCAL,
        data={"source": "digits", "clients": 2}, model={"kind": notebook.Net})

    # One of these three is a part of any Base64 text that contains the secret.
    secret = notebook.SECRET.encode()
    forms = [secret, *(base64.b64encode(secret[start:])[:32] for start in range(3))]
    [stored] = Path("study").rglob("notebook.py")
    package = zipfile.ZipFile("study/study.zip")
    assert any(form in stored.read_bytes() for form in forms)
    assert not any(form in package.read(name) for form in forms for name in package.namelist())
    assert b"code/notebook.py" in package.read("README.txt")
    assert "identical" in succeed("verify", stored, "study/study.zip")
    Path("reviewer").mkdir()
    assert "inputs/notebook.py" in call("verify", shutil.copy("study/study.zip", "reviewer"))[1]
