"""Modules on text: tokens in, scores of their successors out."""

from pathlib import Path

import numpy as np
import pytest
from conftest import run_all

TEXT = Path(__file__).parents[2] / "tests" / "golden" / "data" / "l1.txt"

NET = '''
import starling
from torch import nn

class Pairs(nn.Embedding):
    def __init__(self, classes):
        super().__init__(classes, classes)
        nn.init.zeros_(self.weight)

class Mean(Pairs):
    def loss(self, z, labels):
        return nn.functional.cross_entropy(z.flatten(0, 1), labels.flatten())

class Own(starling.Algorithm):
    pass
'''


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    folder = tmp_path_factory.mktemp("text")
    (folder / "net.py").write_text(NET)
    keys = {
        "rounds": 1, "data": {"source": "text", "path": str(TEXT), "context": 8, "clients": 3, "test_fraction": 0},
        "local": {"steps": 1, "batch_size": "full", "learning_rate": 10}, "participation": {"kind": "full"},
    }
    return run_all(folder, "net.py", {
        f"{model}-{algorithm}": {**keys, "model": {"kind": model}, "algorithm": {"name": algorithm}}
        for model in ("Pairs", "Mean") for algorithm in ("fedavg", "Own")
    })


@pytest.mark.parametrize("name", ["Pairs-fedavg", "Pairs-Own", "Mean-fedavg", "Mean-Own"])
def test_a_step_follows_the_mean_loss_per_token(runs, name):
    run = runs[name]
    tokens, pairs = np.unique(np.fromfile(TEXT, "u1"), return_inverse=True)[1], np.zeros((26, 26))
    np.add.at(pairs, (tokens[:-1], tokens[1:]), 1 / 3000)
    z = 10 * (pairs - pairs.mean(1, keepdims=True))
    assert np.allclose(run.parameters["weight"], z, atol=1e-5)
    assert run["train_loss"][-1] == pytest.approx((pairs * (np.log(np.exp(z).sum(1, keepdims=True)) - z)).sum(), abs=1e-5)
