"""`starling.run` in a script or notebook. These tests need no PyTorch."""

import json
import sys

import numpy as np
import pytest
from conftest import DIGITS

import starling as package
from starling import command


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
    [({"data": {"source": object()}}, "data.source: an instance of object .* give a class, or a function"), ({"seeds": 3}, "--seeds N")],
)
def test_what_cannot_be_a_key_is_explained(keys, message):
    with pytest.raises(TypeError, match=message):
        package.run("digits.yaml", **keys)


def test_a_log_gets_the_notes_and_no_line_for_a_short_run(capsys):
    progress = command.Progress()
    for event in dict(event="started", name="a", rounds=1, notes=["A note."]), dict(event="round", round=1), dict(event="finished", directory="b"):
        progress.show(json.dumps(event))
    assert (progress.directory, capsys.readouterr().err) == ("b", "A note.\n")
