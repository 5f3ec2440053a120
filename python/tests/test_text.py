"""Modules on text: tokens in, scores of their successors out."""

from pathlib import Path

import numpy as np
import pytest

import starling as package

TEXT = Path(__file__).parents[2] / "tests" / "golden" / "data" / "l1.txt"

NET = '''
import starling
from torch import nn

class Pairs(nn.Embedding):
    def __init__(self, classes):
        super().__init__(classes, classes)
        nn.init.zeros_(self.weight)

class Own(starling.Algorithm):
    pass
'''


@pytest.mark.parametrize("algorithm", ["fedavg", "Own"])
def test_a_step_follows_the_mean_loss_per_token(folder, starling, algorithm):
    (folder / "net.py").write_text(NET)
    (folder / "text.yaml").write_text(
        f"rounds: 1\nparallelism: 1\nmodel: {{ kind: Pairs }}\nalgorithm: {{ name: {algorithm} }}\n"
        f"data: {{ source: text, path: '{TEXT}', context: 8, clients: 3, test_fraction: 0 }}\n"
        "local: { steps: 1, batch_size: full, learning_rate: 10 }\n"
    )
    code, output = starling("run", "net.py", "text.yaml")
    assert code == 0, output
    run = package.load(next(folder.glob("runs/text/*/manifest.json")).parent)

    tokens, pairs = np.unique(np.fromfile(TEXT, "u1"), return_inverse=True)[1], np.zeros((26, 26))
    np.add.at(pairs, (tokens[:-1], tokens[1:]), 1 / 3000)
    z = 10 * (pairs - pairs.mean(1, keepdims=True))
    assert np.allclose(run.parameters["weight"], z, atol=1e-5)
    assert run["train_loss"][-1] == pytest.approx((pairs * (np.log(np.exp(z).sum(1, keepdims=True)) - z)).sum(), abs=1e-5)
