"""`starling.run` in a script or notebook."""

import json
import sys

import numpy as np
import pytest
from conftest import DIGITS

import starling as package
from starling._launcher.progress import Progress


def test_an_experiment_needs_no_file_takes_numpy_numbers_and_shows_progress(folder, monkeypatch, capsys):
    monkeypatch.setitem(sys.modules, "ipykernel", sys)
    np.savez("start.npz", params=np.zeros(65 * 4 + 50, "f"))
    run = package.run(
        DIGITS, rounds=np.int64(2), model={"kind": "mlp", "hidden": np.array([4]), "init": {"path": "start.npz"}},
        local={"steps": 1, "batch_size": 4, "learning_rate": np.float32(0.1)})
    assert len(run["round"]) == 2 and "learning_rate: 0.1\n" in (run.path / "experiment.yaml").read_text()
    assert "experiment: round 2/2, accuracy" in capsys.readouterr().err
    assert sorted(path.name for path in folder.iterdir()) == ["digits.yaml", "runs", "start.npz"]


def test_the_reason_is_in_the_exception(folder):
    with pytest.raises(RuntimeError, match="rounds: -3 is out of range"):
        package.run("digits.yaml", rounds=-3, model={"kind": "linear"})


@pytest.mark.parametrize(
    ("keys", "message"),
    [({"data": {"source": object()}}, "data.source: an instance of object .* give a class, or a function"), ({"seeds": 3}, "starling.study")],
)
def test_what_cannot_be_a_key_is_explained(keys, message):
    with pytest.raises(TypeError, match=message):
        package.run("digits.yaml", **keys)


def test_a_log_gets_the_notes_and_no_line_for_a_short_run(monkeypatch, capsys):
    monkeypatch.delitem(sys.modules, "ipykernel", raising=False)     # test_notebook.py imports it
    progress = Progress()
    for event in dict(event="started", name="a", rounds=1, notes=["A note."]), dict(event="round", round=1), dict(event="finished", directory="b"):
        progress.show(json.dumps(event))
    assert (progress.directory, capsys.readouterr().err) == ("b", "A note.\n")


CELL = """
class Cell(starling.Task):
    def model(self):
        return torch.nn.Linear(2, 2)

    def data(self, train):
        torch.manual_seed(0 if train else 1)
        x = torch.randn(40, 2)
        return torch.utils.data.TensorDataset(x, x.argmax(1))
"""


def test_a_class_from_a_cell_runs_in_a_study_and_results_display(folder):
    pytest.importorskip("cloudpickle")
    cell = {"__name__": "__notebook__", "starling": package, "torch": __import__("torch")}
    exec(CELL, cell)
    keys = {
        "rounds": 4, "data": {"source": cell["Cell"], "clients": 2}, "model": {"kind": cell["Cell"]}, "algorithm": {"name": "fedavg"},
        "local": {"steps": 2, "batch_size": 8, "learning_rate": 0.5},
    }
    study = package.study({"fast": {}, "slow": {"local": {**keys["local"], "learning_rate": 1e-4}}}, seeds=2, **keys)

    assert [(row["arm"], row["seeds"]) for row in study.table] == [("fast", 2), ("slow", 2)]
    assert study.table[0]["result"] == pytest.approx(np.mean([run["test_accuracy"][-1] for run in study.runs["fast"]]))
    assert len({run.hash for runs in study.runs.values() for run in runs}) == 4
    run = study.runs["fast"][1]
    assert np.array_equal(run.model().weight.detach(), run.parameters["weight"])
    assert "<td>complete</td>" in run._repr_html_() and "data:image/svg+xml" in run._repr_html_()
    assert "baseline" in study._repr_html_() and "data:image/svg+xml" in study._repr_html_()


def test_a_cost_is_tuned_over_several_seeds_and_compared_as_a_ratio(folder):
    keys = {
        "rounds": 8, "data": {"source": "digits", "clients": 2}, "model": {"kind": "linear"}, "algorithm": {"name": "fedavg"},
        "local": {"steps": 1, "batch_size": "full", "learning_rate": 0.5},
    }
    arms = {"slow": {}, "fast": {"local.steps": 4, "tune": {"local.clip_norm": [0.001, 100]}}}
    study = package.study(arms, seeds=1, measure="rounds_to:0.5", tune_seeds=2, **keys)

    slow, fast = (1 + np.argmax(run["test_accuracy"] >= 0.5) for run, in study.runs.values())
    assert study.table[1]["ratio"] == pytest.approx(fast / slow)
    assert len(list(study.path.glob("tuning/*/*/manifest.json"))) == 4


def test_a_sweep_has_a_row_and_runs_for_each_value(folder):
    keys = {
        "rounds": 2, "data": {"source": "digits", "clients": 4, "partition": {"kind": "iid"}}, "model": {"kind": "linear"},
        "algorithm": {"name": "dfedavg"}, "local": {"steps": 1, "batch_size": 8, "learning_rate": 0.1},
    }
    vary = {"topology": [{"kind": "ring"}, {"kind": "complete"}], "local.learning_rate": np.array([0.1, 1e-5])}
    sweep = package.study({"nodes": {}}, seeds=1, vary=vary, measure="mean_node_accuracy", **keys)

    assert list(sweep.runs) == [("nodes", graph, rate) for graph in ("ring", "complete") for rate in (0.1, 1e-5)]
    assert [row["spectral_gap"] for row in sweep.table] == pytest.approx([2 / 3, 2 / 3, 1, 1])
    assert [row["result"] for row in sweep.table] == pytest.approx([run["mean_node_accuracy"][-1] for run, in sweep.runs.values()])
    with pytest.raises(TypeError, match="vary: give a list"):
        package.study({"nodes": {}}, vary={"rounds": 3}, **keys)


def test_a_study_takes_one_file_with_arms(folder):
    arms = {"short": {"local.steps": 1}, "long": {"local.steps": 4, "rounds": 9}}
    (folder / "arms.yaml").write_text(json.dumps({**DIGITS, "arms": arms}))

    study = package.study("arms.yaml", seeds=1, rounds=2, model={"kind": "linear"})

    assert {name: len(runs[0]["round"]) for name, runs in study.runs.items()} == {"short": 2, "long": 2}
