"""The columns that f.log, t.log and step.log add."""

import json
import shutil
from pathlib import Path

import numpy as np
import pytest
from conftest import call, run_all, write_all
from test_served_code import Server, succeed

import starling as package

PLUG_IN = Path(__file__).with_name("own_logging.py")
SGD = {"steps": 2, "batch_size": 4, "learning_rate": 0.1}
BASE = {
    "rounds": 3, "data": {"source": "digits", "clients": 4}, "model": {"kind": "net"}, "local": SGD, "participation": {"kind": "full"},
    "evaluation": {"every": 3}, "output": {"trajectory": True},
}
RING = {"topology": {"kind": "ring"}}
STEPS = {"data": {"source": "Steps", "clients": 4}, "model": {"kind": "Steps"}}
ONE_STEP = {"local": {**SGD, "steps": 1}}
CORE = {
    "fedavg": {}, "fedau": {}, "fedspeed": {}, "dfedsam": RING, "Silent": {},
    "onebit_adam": {**ONE_STEP, "algorithm": {"name": "onebit_adam", "warmup_rounds": 2}},
    "econtrol": {**ONE_STEP, "compression": {"up": {"kind": "top_k", "k": 5}}},
}
EXPERIMENTS = {
    "silent": {"algorithm": {"name": "Silent"}},
    "drift": {"algorithm": {"name": "Drift"}},
    "nodes": {"algorithm": {"name": "Nodes"}, **RING},
    "repeated": {"algorithm": {"name": "Repeated"}},
    "fit": {"data": {"source": "Fit", "clients": 4}, "model": {"kind": "Fit"}},
    **{f"task-{name}": {**STEPS, "algorithm": {"name": name}, **keys} for name, keys in CORE.items()},
}


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("logging")
    shutil.copy(PLUG_IN, folder)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    experiments = {name: {**BASE, **keys} for name, keys in EXPERIMENTS.items()}
    for name in "drift", "nodes":
        experiments[f"{name}-parallel"] = {**experiments[name], "parallelism": 2}
    experiments["short"] = {**experiments["drift"], "rounds": 2, "output": {"tensorboard": True, "mlflow": True}}
    return run_all(home, PLUG_IN.name, experiments)


def read_cells(directory):
    """The columns of metrics.csv in order and as text, without wall times."""
    rows = [line.split(",") for line in Path(directory, "metrics.csv").read_text().splitlines()]
    return [column for column in zip(*rows) if not column[0].endswith("_seconds")]


def assert_same_on_server(plug_in, runs):
    server = Server()
    server.start(plug_in)
    try:
        for name, run in runs.items():
            experiment = server.submit(plug_in, f"{name}.yaml")
            assert run.hash in json.dumps(server.finish(experiment))
            succeed("fetch", experiment, "--out", "fetched", *server.options)
            assert read_cells(next(Path("fetched", name).iterdir())) == read_cells(run.path)
    finally:
        server.stop()


def test_values_are_averaged_over_calls_and_then_over_the_clients_that_logged_them(runs):
    run = runs["drift"]
    assert run["call"].tolist() == [(0 + 0.5 + 1 + 1.5) / 4] * 3
    np.testing.assert_array_equal(run["added"], [np.nan, 5, 7.5])
    np.testing.assert_array_equal(run["gap"], [1, np.nan, 1])
    steps = np.diff(np.load(run.path / "trajectory.npz")["params"], axis=0)
    assert run["update"][-2:] == pytest.approx(np.linalg.norm(steps, axis=1)[-2:], rel=1e-5)
    assert runs["nodes"]["both"].tolist() == [(1.5 + 2.5 + 10 + 10) / 4] * 3
    assert runs["fit"]["position"].tolist() == [2.5, 3.5, 4.5]


@pytest.mark.parametrize("name", CORE)
def test_a_loss_logs_only_its_training_steps(runs, name):
    mean_step = 0 if "local" in CORE[name] else 0.5
    assert runs[f"task-{name}"]["position"].tolist() == [10 + mean_step, 20 + mean_step, 30 + mean_step]


def test_logging_changes_no_hash_and_no_other_column(runs):
    assert runs["drift"].hash == runs["silent"].hash
    assert set(read_cells(runs["silent"].path)) < set(read_cells(runs["drift"].path))


@pytest.mark.parametrize("name", ["drift", "nodes"])
def test_two_workers_log_the_same(runs, name):
    assert read_cells(runs[f"{name}-parallel"].path) == read_cells(runs[name].path)


def test_checks_neither_log_nor_compare_logged_values(runs, home):
    assert runs["repeated"]["calls"].tolist() == [1, 2, 3]
    succeed("verify", home / PLUG_IN.name, runs["repeated"].path)


def test_resume_restores_a_row_that_was_not_written_and_exports_have_the_columns(runs, home):
    directory = runs["short"].path
    metrics = directory / "metrics.csv"
    metrics.write_text("".join(metrics.read_text().splitlines(keepends=True)[:-1]))
    output = succeed("resume", home / PLUG_IN.name, directory, "--rounds", 3, "--json")
    assert read_cells(directory) == read_cells(runs["drift"].path)
    assert [json.loads(line)["added"] for line in output.splitlines() if '"event":"round"' in line][-1] == 7.5
    assert (directory / "events.out.tfevents.starling").read_bytes().count(b"added") == 2
    [exported] = home.glob("runs/mlruns/*/*/metrics/added")
    assert [line.split()[1:] for line in exported.read_text().splitlines()] == [["5", "2"], ["7.5", "3"]]


def test_a_server_logs_the_same(runs, home, monkeypatch):
    monkeypatch.chdir(home)
    assert_same_on_server(PLUG_IN.name, {name: runs[name] for name in ("drift", "nodes")})


def test_a_wrong_name_or_value_names_the_line(home):
    cases = {
        "TypeError: log: 'fine' has shape (2,)": {"size": 2},
        "ValueError: log: '=a,<b>' cannot name a column": {"key": "=a,<b>"},
        "the logged name 'shared' is used by both": {"key": "shared"},
        "the logged name 'n3_0' exceeds the limit of 64": {"count": 31},
        **{f"the logged name '{key}' is reserved": {"key": key} for key in ("train_loss", "epsilon", "event", "test_mine")},
    }
    files = write_all(home, {f"wrong{i}": {**BASE, "algorithm": {"name": "Wrong", **keys}} for i, keys in enumerate(cases.values())})
    code, output = call("run", PLUG_IN.name, *files, cwd=home)
    line = PLUG_IN.read_text().partition("f.log(**")[0].count("\n") + 1
    assert code == 1 and [message for message in cases if f"{PLUG_IN.name}:{line}: {message}" not in output] == [], output


@pytest.mark.parametrize("value", ["1", None, [1], 1j, np.array("1"), np.zeros(0)])
def test_only_real_scalars_are_accepted(value):
    with pytest.raises(TypeError, match="log: 'mine' "):
        package.Local().log(mine=value)
