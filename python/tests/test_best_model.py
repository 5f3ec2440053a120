"""`output.best` with a module, and the loaders of the best model."""

import numpy as np
import pytest
import torch
from conftest import call, write_all

import starling

PLUG_IN = """
from torch import nn

def Net():
    return nn.Sequential(nn.Linear(8, 64), nn.BatchNorm1d(64), nn.ReLU(), nn.Linear(64, 2))
"""


@pytest.fixture
def run(folder):
    """A run that overfits 24 noisy samples."""
    random = np.random.default_rng(0)
    x = random.normal(size=(224, 8)).astype(np.float32)
    y = (x[:, 0] + random.normal(size=224) > 0).astype(np.int64)
    np.savez("noisy.npz", X=x[:24], y=y[:24], test_X=x[24:], test_y=y[24:])
    np.savez("test.npz", X=x[24:], y=y[24:])
    (folder / "net.py").write_text(PLUG_IN)
    keys = dict(
        rounds=20, data={"source": "npz", "path": "noisy.npz", "clients": 2, "partition": {"kind": "iid"}}, participation={"kind": "full"},
        output={"best": "test_accuracy", "trajectory": True})
    code, output = call("run", "net.py", *write_all(folder, {"a": keys}))
    assert code == 0 and "best model:    round" in output and "evaluation.split: validation" in output, output
    return starling.load(next(folder.glob("runs/a/2*")))


def test_every_loader_gives_the_best_round_on_request(run):
    best = run.manifest["best"]
    test = np.load("test.npz")
    assert best["value"] == run["test_accuracy"].max() > run["test_accuracy"][-1]
    assert np.mean(run.predict("test.npz", best=True)["label"] == test["y"]) == best["value"]

    with torch.no_grad():
        assert np.mean(run.model(best=True)(torch.from_numpy(test["X"])).argmax(1).numpy() == test["y"]) == best["value"]
        assert np.mean(run.model()(torch.from_numpy(test["X"])).argmax(1).numpy() == test["y"]) == run["test_accuracy"][-1]
    row = np.load(run.path / "trajectory.npz")["params"][best["round"] - 1]
    assert np.array_equal(np.concatenate([values.ravel() for values in run.best_parameters.values()]), row)
    assert int(run.state_dict(best=True)["1.num_batches_tracked"]) == best["round"]

    del run.manifest["best"]
    with pytest.raises(ValueError, match="has no best model"):
        run.state_dict(best=True)
