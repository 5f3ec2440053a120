"""A study never mixes old and new results in silence: weights, large files, libraries, scripts, and the repetition of round 1."""

import json
import os
import sqlite3
import subprocess
import sys
from contextlib import closing

import pytest
from conftest import SEARCH_PATH, call, write_all


def run_study(program, experiments, seeds, folder, out="study"):
    """Returns the event `planned`, with the command's whole output."""
    files = write_all(folder, {name: {"rounds": 1, **keys} for name, keys in experiments.items()})
    code, output = call("run", program, *files, "--seeds", seeds, "--out", out, "--json", cwd=folder)
    assert code == 0, output
    return {**next(json.loads(line) for line in output.splitlines() if line.startswith("{")), "output": output}


def edit(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


PROJECT = """
import starling
import torch
from torch import nn
from torch.utils.data import TensorDataset


def samples():
    x = torch.randn(200, 4, generator=torch.Generator().manual_seed(1))
    return TensorDataset(x / 1.0, x.argmax(1))


class Net(nn.Linear):
    def __init__(self):
        super().__init__(4, 4)
        self.loss = nn.CrossEntropyLoss(label_smoothing=0.1)

    def forward(self, x):
        return super().forward(x) * 2.0


class Scaled(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=0.5 * (f.train(x) - x))


if __name__ == "__main__":
    print("seeds=3")
"""


def test_only_an_edit_that_can_affect_a_run_repeats_it(folder):
    common = {"data": {"source": "samples", "clients": 4}}
    arms = {"fedavg": common, "scaled": {**common, "algorithm": {"name": "Scaled"}}}
    file = folder / "project.py"
    file.write_text(PROJECT)
    assert "runs in Python" not in run_study(file, arms, 1, folder)["output"]

    def count_kept(old, new):
        edit(file, old, new)
        planned = run_study(file, arms, 1, folder)
        assert "warning" not in planned["output"]
        assert planned["reasons"] == ([] if planned["kept"] == 2 else ["project.py changed"])
        return planned["kept"]

    assert count_kept("seeds=3", "seeds=4") == 2
    assert count_kept("dx=0.5", "dx=0.7") == 1
    assert "project.py" not in (folder / "study" / "table.txt").read_text()
    assert count_kept('print("seeds=4")', 'import os; os.environ["RATE"] = "1"') == 1
    for old, new in [("* 2.0", "* 3.0"), ("smoothing=0.1", "smoothing=0.2"), ("x / 1.0", "x / 2.0")]:
        assert count_kept(old, new) == 0


TASK = """
import starling
import torch
from torch import nn
from torch.utils.data import TensorDataset


class Task(starling.Task):
    def model(self):
        net = nn.Linear(4, 4)
        %s
        return net

    def data(self, train):
        x = %s
        return TensorDataset(x + (not train), torch.arange(len(x)) %% 4)

    def loss(self, model, batch):
        return nn.functional.cross_entropy(model(batch[0]), batch[1])
"""
ARM = {"task": {"data": {"source": "Task", "clients": 4}, "model": {"kind": "Task"}}}


def test_new_weights_and_a_repaired_large_file_repeat_the_runs(folder):
    # Native code reads the weights, so only the initial parameters show them.
    weights = 'net.bias.data = torch.from_file("weights.bin", size=4).clone()'
    samples = 'torch.frombuffer(bytearray(open("table.bin", "rb").read()[:16_000]), dtype=torch.float32).view(-1, 4)'
    (folder / "task.py").write_text(TASK % (weights, samples))
    (folder / "weights.bin").write_bytes(bytes(16))
    (folder / "table.bin").write_bytes(bytes(5 << 20))
    run_study("task.py", ARM, 1, folder)

    (folder / "weights.bin").write_bytes(bytes(15) + b"\x3f")
    assert run_study("task.py", ARM, 1, folder)["reasons"] == ["the initial parameters changed"]
    (folder / "table.bin").write_bytes(bytes(5 << 20)[:-1] + b"1")
    assert run_study("task.py", ARM, 1, folder)["reasons"] == ["table.bin changed"]


def test_a_model_that_is_not_repeatable_keeps_its_runs_with_a_note(folder):
    (folder / "task.py").write_text(TASK % ('net.bias.data[0] = __import__("random").SystemRandom().random()', "torch.eye(4).repeat(20, 1)"))
    run_study("task.py", ARM, 1, folder)

    planned = run_study("task.py", ARM, 1, folder)

    assert planned["kept"] == 1 and "they are not repeatable" in planned["output"]


SCALED = """
import starling


class Scaled(starling.Algorithm):
    def client(self, f, x):
        %s
        return dict(dx=SCALE * (f.train(x) - x))
"""
SCALED_ARM = {"mine": {"model": {"kind": "linear"}, "algorithm": {"name": "Scaled"}}}


def test_a_library_that_a_method_imports_counts_in_a_moved_project(folder, monkeypatch):
    for name in "first/src/lab", "first/experiments":
        (folder / name).mkdir(parents=True)
    (folder / "first/src/lab/rules.py").write_text("SCALE = 1.0")
    (folder / "first/experiments/mine.py").write_text(SCALED % "from lab.rules import SCALE")

    def run_in(project):
        monkeypatch.setenv("PYTHONPATH", f"{folder / project / 'src'}:{SEARCH_PATH}")
        return run_study("mine.py", SCALED_ARM, 1, folder / project / "experiments")

    run_in("first")
    (folder / "first").rename(folder / "second")
    assert run_in("second")["kept"] == 1
    (folder / "second/src/lab/rules.py").write_text("SCALE = 0.05")
    assert run_in("second")["reasons"] == ["lab/rules.py changed"]


def test_the_copy_of_a_plug_in_with_its_library_is_the_same_code(folder, monkeypatch):
    for name in "src", "own":
        (folder / name).mkdir()
    (folder / "src/rules.py").write_text("SCALE = 1.0")
    (folder / "own/mine.py").write_text("from rules import SCALE\n" + SCALED % "")
    monkeypatch.setenv("PYTHONPATH", f"{folder / 'src'}:{SEARCH_PATH}")
    assert call("run", "own/mine.py", *write_all(folder, SCALED_ARM))[0] == 0
    (run,) = folder.glob("runs/mine/*")

    code, output = call("resume", run / "inputs/mine.py", run, "--rounds", 5)

    assert code == 0 and "changed" not in output, output


def test_a_changed_setting_in_sqlite_trains_the_arm_again_once(folder):
    def store(scale):
        with closing(sqlite3.connect(folder / "settings.db")) as database:
            database.execute(f"PRAGMA user_version = {scale}")

    store(1)
    (folder / "mine.py").write_text(SCALED % 'SCALE = __import__("sqlite3").connect("settings.db").execute("PRAGMA user_version").fetchone()[0]')
    run_study("mine.py", SCALED_ARM, 1, folder)
    store(2)

    assert run_study("mine.py", SCALED_ARM, 1, folder)["reasons"] == ["round 1 gives another result"]
    assert run_study("mine.py", SCALED_ARM, 2, folder)["kept"] == 1
    run_study("mine.py", SCALED_ARM, 2, folder, out="new")
    assert (folder / "study/runs.csv").read_text() == (folder / "new/runs.csv").read_text()


def test_an_algorithm_that_is_not_repeatable_keeps_its_runs_with_a_note(folder):
    (folder / "mine.py").write_text(SCALED % 'SCALE = __import__("random").SystemRandom().random()')
    run_study("mine.py", SCALED_ARM, 1, folder)

    planned = run_study("mine.py", SCALED_ARM, 1, folder)

    assert planned["kept"] == 1 and "another result each time" in planned["output"]


SAVING = """
import json, sys, torch
from pathlib import Path
from starling._plugin.opened_files import OpenedFiles
from starling._protocol import notes

OpenedFiles(Path.cwd()).install()
%s
print(json.dumps(notes.take()))
"""


@pytest.mark.parametrize("save", [
    "torch.save(torch.ones(1), 'saved')",
    "torch.jit.save(torch.jit.trace(torch.nn.ReLU(), torch.ones(1)), f=Path('saved'))",
    "from safetensors.torch import save_file; save_file({'x': torch.ones(1)}, 'saved')",
])
def test_saving_in_native_code_counts_as_writing(folder, save):
    if "safetensors" in save:
        pytest.importorskip("safetensors")
    (folder / "script.py").write_text(SAVING % save)

    findings = json.loads(subprocess.check_output([sys.executable, "script.py"], env={**os.environ, "PYTHONPATH": SEARCH_PATH}))

    assert ["has_written"] in findings and ["wrote", "saved"] in findings and (folder / "saved").exists()
