"""What macOS and Windows do differently: a DataLoader pickles its arguments for its workers, and Windows has no SIGTERM."""

import json
import tempfile

import pytest
from conftest import run_all, write_all

from starling._launcher import command, stop_request

PLUG_IN = """
import pickle

import starling
import torch
from torch.utils.data import DataLoader, TensorDataset, default_collate

class Default(starling.Task):
    pickles: bool = False

    def model(self):
        return torch.nn.Linear(8, 4)

    def data(self, train):
        return TensorDataset(torch.randn(32, 8), torch.arange(32) % 4) if train else None

    def fit(self, model, loader, step):
        parts = loader.dataset, loader.collate_fn
        dataset, collate = pickle.loads(pickle.dumps(parts)) if self.pickles else parts
        for x, y in DataLoader(dataset, 4, collate_fn=collate):
            model.zero_grad()
            torch.nn.functional.cross_entropy(model(x), y).backward()
            for p in model.parameters():
                p.data -= step.rate * p.grad

class Collating(Default):
    def collate(self, samples, train):
        x, y = default_collate(samples)
        return x + train, y
"""


def test_the_dataset_and_the_collate_function_of_a_loader_can_be_pickled(folder):
    (folder / "net.py").write_text(PLUG_IN)
    runs = run_all(folder, "net.py", {
        f"{kind}-{pickles}": dict(rounds=1, data={"source": kind, "clients": 4}, model={"kind": kind, "pickles": pickles})
        for kind in ("Default", "Collating") for pickles in (False, True)
    })
    assert runs["Default-True"].hash == runs["Default-False"].hash != runs["Collating-False"].hash == runs["Collating-True"].hash


def test_an_interrupt_without_sigterm_leaves_a_checkpoint(folder, monkeypatch):
    def interrupt(line):
        if json.loads(line)["event"] == "round":
            raise KeyboardInterrupt

    monkeypatch.setattr(stop_request, "HAS_SIGTERM", False)
    monkeypatch.setattr(command.subprocess.Popen, "terminate", command.subprocess.Popen.kill)
    monkeypatch.setattr(tempfile, "tempdir", str(folder))
    files = write_all(folder, {"long": dict(rounds=1_000_000, model={"kind": "linear"})})
    with pytest.raises(KeyboardInterrupt):
        command.call(["run", *files, "--json"], interrupt)
    (directory,) = (folder / "runs" / "long").glob("2*")
    assert json.loads((directory / "manifest.json").read_text())["status"] == "interrupted"
    assert (directory / "checkpoint" / "state.bin").exists() and not list(folder.glob("starling-stop-*"))
