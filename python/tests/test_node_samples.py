"""`evaluation.node_samples` with tasks."""

import pytest
from conftest import run_all

PLUG_IN = """
import starling
import torch

class Signs(starling.Task):
    def model(self):
        return torch.nn.Linear(4, 2)

    def data(self, train):
        torch.manual_seed(0 if train else 1)
        x = torch.randn(40, 4)
        return torch.utils.data.TensorDataset(x, (x[:, 0] > 0).long())

class Counting(Signs):
    def evaluate(self, model, loader):
        return {"accuracy": sum(len(y) for _, y in loader) / 100}
"""


def describe_experiment(kind, **model):
    return {
        "rounds": 1, "data": {"source": kind, "clients": 4}, "model": {"kind": kind, **model}, "participation": {"kind": "full"},
        "algorithm": {"name": "dfedavg"}, "topology": {"kind": "complete"}, "evaluation": {"node_samples": 10},
    }


def test_nodes_share_the_test_set_unless_the_task_has_its_own_evaluate(folder):
    (folder / "net.py").write_text(PLUG_IN)
    runs = run_all(folder, "net.py", {
        "native": describe_experiment("Signs"),
        "python": describe_experiment("Signs", cpu_backend="python"),
        "own": describe_experiment("Counting"),
    })
    # On a complete graph, all nodes have the mean model, and their parts cover the test set exactly once.
    for name in "native", "python":
        assert runs[name]["mean_node_accuracy"][-1] == pytest.approx(runs[name]["test_accuracy"][-1])
    assert runs["own"]["mean_node_accuracy"][-1] == pytest.approx(0.4)
