"""evaluation.per_node and topology.placement with Python tasks, gossip algorithms and topologies."""

from pathlib import Path
from typing import Any

import numpy as np
import pytest
from conftest import call, run_all, write_all

PLUG_IN = """
import numpy as np
import torch
import starling

class Classifying(starling.Task):
    def model(self):
        return torch.nn.Linear(3, 3)

    def data(self, train):
        rows = [torch.tensor(np.load("rows.npz")[name]) for name in "Xy"]
        return torch.utils.data.TensorDataset(*(part if train else part.flip(0) for part in rows))

class Reconstructing(starling.Task):
    def model(self):
        return torch.nn.Linear(3, 3)

    def data(self, train):
        x = torch.tensor(np.load("rows.npz")["X"])
        return torch.utils.data.TensorDataset(x if train else x.flip(0))

    def loss(self, model, batch):
        return ((model(batch[0]) - batch[0]) ** 2).mean()

class Averaging(starling.Gossip):
    def send(self, f, x):
        return dict(x=x, z=f.train(x))

    def mix(self, f, x, *, z):
        return dict(x=z)

class ByLabels(starling.Topology):
    def graphs(self, nodes, rng, label_counts):
        return [np.full((nodes, nodes), 1 / nodes)]
"""
X = np.random.default_rng(0).normal(size=(120, 3)).astype(np.float32)
Y = X.argmax(1)


def describe(task: str, algorithm: str = "dfedsam", **topology: str) -> dict[str, Any]:
    return {
        "rounds": 2, "data": {"source": task, "clients": 4}, "model": {"kind": task, "cpu_backend": "python"},
        "local": {"steps": 2, "batch_size": 10, "learning_rate": 0.1}, "participation": {"kind": "full"}, "algorithm": {"name": algorithm},
        "topology": {"kind": "star", "placement": "leaves", **topology}, "evaluation": {"per_node": True}, "output": {"trajectory": True},
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("nodes")
    (folder / "net.py").write_text(PLUG_IN)
    np.savez(folder / "rows.npz", X=X, y=Y)
    return folder


@pytest.fixture(scope="module")
def runs(home: Path) -> dict[str, Any]:
    return run_all(home, "net.py", {"classes": describe("Classifying", "Averaging"), "loss": describe("Reconstructing")})


def compute_outputs(run: Any) -> np.ndarray:
    params = np.load(run.path / "trajectory.npz")["params"]
    return X @ params[..., :9].reshape(2, 4, 3, 3).swapaxes(2, 3) + params[..., None, 9:]


def test_a_task_without_an_accuracy_has_the_loss_of_each_node(runs: dict[str, Any]) -> None:
    losses = ((compute_outputs(runs["loss"]) - X) ** 2).mean((2, 3))
    arrays = np.load(runs["loss"].path / "evaluation.npz")

    assert sorted(arrays) == ["node_loss", "rounds"]
    np.testing.assert_allclose(arrays["node_loss"], losses, rtol=1e-5)
    np.testing.assert_allclose(runs["loss"]["mean_node_loss"], losses.mean(1), rtol=1e-5)


def test_a_gossip_class_runs_on_the_placed_graph_and_a_task_has_recalls(runs: dict[str, Any]) -> None:
    correct = compute_outputs(runs["classes"]).argmax(-1) == Y
    recalls = np.stack([correct[..., Y == label].mean(-1) for label in range(3)], -1)
    clients = np.genfromtxt(runs["classes"].path / "clients.csv", delimiter=",", names=True)

    np.testing.assert_allclose(np.load(runs["classes"].path / "evaluation.npz")["node_recall"], recalls, rtol=1e-6)
    assert clients["degree"].tolist() == (clients["bytes_up"] / clients["bytes_up"][0]).tolist() == [1, 1, 1, 3]


def test_a_graph_built_from_labels_is_not_placed_by_them_again(home: Path) -> None:
    code, output = call("run", "net.py", *write_all(home, {"wrong": describe("Classifying", kind="ByLabels", placement="mixed")}), cwd=home)

    assert code == 2 and "ByLabels builds its graph from label_counts" in output, output
