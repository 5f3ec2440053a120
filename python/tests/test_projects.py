"""What a project needs beyond `starling.run`: callbacks, resuming, arms and results as columns."""

import json
import re
import shutil
import threading
from collections import UserList

import numpy as np
import pytest
from conftest import DIGITS, ROOT, call

import starling
from starling._launcher import display, error_output
from starling._launcher.plug_ins import Definitions
from starling._launcher.progress import Progress, StudyProgress
from starling._results import columns, resolved_file

KEYS = {**DIGITS, "model": {"kind": "linear"}, "local": {"steps": 1, "batch_size": 8, "learning_rate": 0.1}}
# The events of this many rounds do not fit into a pipe, so the engine cannot finish before the first callback.
LONG = {**KEYS, "rounds": 1000, "evaluation": {"every": 1000}}


def stop(values):
    raise KeyError("enough")


def list_rounds(run):
    return [{name: column[row] for name, column in run.metrics.items() if not np.isnan(column[row])} for row in range(len(run["round"]))]


def test_on_round_gets_the_measured_values_also_after_resume(folder):
    seen = []
    run = starling.run(KEYS, evaluation={"every": 2, "metrics": ["f1"]}, on_round=seen.append)
    longer = starling.resume(run.path, rounds=6, on_round=seen.append)

    assert seen == list_rounds(longer) and len(seen) == 6
    assert "test_accuracy" not in seen[2] and "f1_macro" in seen[3]
    assert starling.resume(run.path).hash == starling.run(KEYS, rounds=6).hash


def test_an_exception_in_on_round_leaves_a_run_and_a_study_that_resume(folder):
    with pytest.raises(KeyError, match="enough"):
        starling.run(LONG, on_round=stop)
    with pytest.raises(KeyError, match="enough"):
        starling.study({"a": {}}, seeds=1, on_round=stop, **LONG)

    [path] = folder.glob("runs/experiment/*")
    assert starling.resume(path).hash == starling.study({"a": {}}, seeds=1, **LONG).runs["a"][0].hash == starling.run(LONG).hash
    assert len(list(folder.glob("study/a/*/manifest.json"))) == 1


FAILING = """import starling

class Failing(starling.Algorithm):
    def client(self, f, x):
        assert f.round != 3
        return dict(dx=f.train(x) - x)
"""


def test_a_run_resumes_with_a_repaired_plug_in_from_another_directory(folder):
    file = folder / "code/failing.py"
    file.parent.mkdir()
    file.write_text(FAILING)
    _, output = call("run", file, "digits.yaml", "--set", "model.kind=linear", "--set", "algorithm.name=Failing")
    [path] = folder.glob("runs/digits/*")
    assert f"Resume with: starling resume {file} {path}" in output

    file.write_text(FAILING.replace("!= 3", "> 0"))
    assert len(starling.resume(path, plug_in=file)["round"]) == 4


def test_an_engine_that_fills_its_pipe_while_it_stops_is_not_blocked(folder, monkeypatch):
    (folder / "engine.sh").write_text("""
        trap 'seq 100000; touch saved; exit 130' TERM
        echo '{"event": "started", "name": "a", "rounds": 2}'
        echo '{"event": "round", "round": 1}'
        for i in $(seq 3000); do sleep 0.1; done
    """)
    monkeypatch.setenv("STARLING", "sh engine.sh")

    with pytest.raises(KeyError):
        starling.run(KEYS, on_round=stop)
    assert (folder / "saved").exists()


def test_arms_are_files_or_dotted_keys_and_history_labels_their_rounds(folder, capsys):
    (folder / "files").mkdir()
    np.savez("files/start.npz", params=np.zeros(650, "f"))
    (folder / "files/ours.yaml").write_text(json.dumps({**KEYS, "model": {"kind": "linear", "init": {"path": "start.npz"}}}))
    arms = {"theirs": folder / "files/ours.yaml", "ours": {"model.kind": "linear", "algorithm.name": "scaffold", "local.steps": 3}}
    shared = dict(rounds=2, data=KEYS["data"], local={**KEYS["local"], "learning_rate": 0.5}, tune={"local.clip_norm": [1e-9, 100]})
    seen = []

    study = starling.study(arms, seeds=2, vary={"data.partition.alpha": [10, 0.5]}, on_round=seen.append, **shared)

    assert "done: 16/16 runs (8 tuning, 8 trained)" in capsys.readouterr().err
    history = study.history
    assert list(history)[:4] == ["arm", "data.partition.alpha", "seed", "round"]
    assert len(history["round"]) == len(seen) == 16
    for (arm, alpha), (_, run) in study.runs.items():
        assert run.config["local"]["steps"] == {"theirs": 1, "ours": 3}[arm]
        assert (run.config["name"], run.config["data"]["partition"]["alpha"]) == (arm, alpha)
        assert run.config["local"]["clip_norm"] == 100
        rows = (history["arm"] == arm) & (history["data.partition.alpha"] == alpha) & (history["seed"] == 1)
        assert np.array_equal(history["test_loss"][rows], run["test_loss"])
        assert all(dict(arm=arm, setting={"data.partition.alpha": alpha}, seed=1, **values) in seen for values in list_rounds(run))


def test_wrong_arms_are_named_once_and_without_temporary_files(folder, monkeypatch, capsys):
    monkeypatch.setattr(error_output, "HOLD_SECONDS", 300)
    with pytest.raises(RuntimeError, match="error: arm b: local.stepz: unknown key"):
        starling.study({"a": {}, "b": {"local.stepz": 3}}, **KEYS)
    assert capsys.readouterr().err == ""
    with pytest.raises(ValueError, match="a and b are both digits.yaml"), pytest.warns(UserWarning, match="shared algorithm replaces"):
        starling.study({"a": "digits.yaml", "b": "digits.yaml"}, **KEYS)
    with pytest.raises(TypeError, match="on_round: give a function"):
        starling.run(KEYS, on_round=[])


def test_an_error_that_does_not_end_the_engine_is_shown(monkeypatch):
    shown = threading.Event()
    monkeypatch.setattr(error_output, "HOLD_SECONDS", 0)
    monkeypatch.setattr(error_output.STATUS, "write_above", lambda text: text == "error: 0.3\n" and shown.set())

    error_output.ErrorOutput(["error: 0.3\n"], holds_errors=True)

    assert shown.wait(60)


def test_a_partition_is_that_of_the_run(folder):
    planned = starling.partition(KEYS, seed=3)
    clients = starling.run(KEYS, seed=3).clients

    for name in "client", "samples", *(f"class_{label}" for label in range(10)):
        assert np.array_equal(planned[name], clients[name]) and clients[name].dtype == np.int64
    assert clients["measured_participation"].mean() == 0.5


def test_an_unfinished_study_names_the_remedy_and_never_mislabels_runs(folder):
    starling.study({"a": {}}, seeds=1, vary={"local.steps": [1, 2]}, **KEYS)
    file = folder / "study/study.json"
    plan = json.loads(file.read_text())

    file.write_text(json.dumps({**plan, "arms": [dict(name="a", setting={"local.steps": "5"}, runs=[]), *plan["arms"]]}))
    with pytest.warns(UserWarning, match="lack the seeds or arms"):
        assert starling.Study("study").runs["a", 2][0].config["local"]["steps"] == 2
    file.write_text(json.dumps({**plan, "arms": plan["arms"][::-1]}))
    with pytest.raises(ValueError, match="older than the study's plan"):
        starling.Study("study")
    (folder / "study/table.csv").unlink()
    with pytest.raises(FileNotFoundError, match="has not finished.*repeat its starling.study call"):
        starling.Study("study")
    with pytest.raises(FileNotFoundError, match=r"is a study.*starling.Study\('study'\)"):
        starling.load("study")
    shutil.rmtree("study")
    for open_path in starling.load, starling.resume, starling.Study:
        with pytest.raises(FileNotFoundError, match="does not exist; give the"):
            open_path("study")


def test_config_equals_what_a_yaml_library_reads(folder):
    yaml = pytest.importorskip("yaml")
    odd = folder / "odd.yaml"
    odd.write_text('a:\n  b: [{ c: "x: \\"#\\", \\u000a", "1": [] }, { }]\n  d: 1.0E-08  # edited\ne: NaN\nf: 2 GB\ng: "007"\n')
    stored = [*ROOT.glob("tests/stored/**/experiment.yaml"), *ROOT.glob("python/tests/stored/**/experiment.yaml")]

    assert len(stored) > 20
    for path in odd, *stored:
        # PyYAML would read the keys `on` and `off` as Booleans.
        text = re.sub(r"\b(on|off):", r'"\1":', path.read_text())
        assert resolved_file.read_experiment(path) == yaml.safe_load(text), path
    odd.write_text("a:\n  - b: 1\n")
    with pytest.raises(ValueError, match="odd.yaml:2: "):
        resolved_file.read_experiment(odd)


def test_names_stay_text_and_a_missing_metric_is_nan(folder):
    (folder / "clients.csv").write_text("client,name\n0,007\n")
    history = columns.stack_runs([({"seed": 1}, {"round": np.ones(1)}), ({"seed": 2}, {"round": np.ones(1), "drift": np.zeros(1)})])
    page = display.render_study_table("| arm | x |\n|---|--:|\n| &lt;b> \\| \\&lt; |  |\n\n&lt;script>\n")

    assert list(columns.read_clients(folder / "clients.csv")["name"]) == ["007"]
    np.testing.assert_equal(history, {"seed": [1, 2], "round": [1, 1], "drift": [np.nan, 0]})
    assert ">&lt;b&gt; | &amp;lt;</td><td></td>" in page and "<p>&lt;script&gt;</p>" in page


def test_any_sequence_is_a_list_but_bytes_are_not():
    assert Definitions().plain("model", {"hidden": UserList([8])}) == {"hidden": [8]}
    with pytest.raises(TypeError, match="instance of bytes"):
        Definitions().plain("name", b"a")


def test_an_infinite_value_reaches_on_round_as_a_number(monkeypatch):
    monkeypatch.setattr(Progress, "_is_due", lambda self: False)
    seen = []
    Progress(seen.append).show('{"event": "round", "round": 1, "epsilon": "Infinity"}')
    assert seen == [{"round": 1, "epsilon": np.inf}]


def test_the_progress_of_a_study_has_its_phase_counts_and_time_left(monkeypatch, capsys):
    monkeypatch.setattr(StudyProgress, "_is_due", lambda self: True)
    progress = StudyProgress(None)
    progress.show('{"event": "planned", "runs": 9, "message": "9 runs"}')
    progress.show('{"event": "finished", "is_reused": true, "is_trial": true, "runs": 10}')
    progress.show('{"event": "progress", "is_tuning": true, "fraction": 0.2, "time_left": "3 s"}')
    assert "tuning: 1/10 runs (1 kept), about 3 s left" in capsys.readouterr().err
