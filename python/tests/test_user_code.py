"""The code that workers run is the code that the user has configured, and a run records all of it."""

import dataclasses
import shutil
import sys
from collections import UserDict, namedtuple
from pathlib import Path
from types import SimpleNamespace

import pytest
import torch
from conftest import call, run_all, write_all

import starling
from starling._data.batches import move_batch
from starling._plugin import script_values
from starling._plugin.ignored_methods import find_ignored_methods
from starling._reflection import options
from starling._reflection.construction import BEFORE_INIT, list_options_of_init
from starling._task.declared_state import DeclaredState

LAYERS = "from torch import nn\n\ndef network():\n    return nn.Sequential(nn.Flatten(), nn.Linear(64, 10))\n"


def write_files(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def test_a_plug_in_of_a_package_runs_and_verifies_from_its_copy(folder):
    write_files(folder, {"project/__init__.py": "", "project/layers.py": LAYERS, "project/fl/plug.py": "from ..layers import network as Net\n"})
    run = run_all(folder, "project/fl/plug.py", {"a": {"parallelism": 2}})["a"]
    shutil.rmtree(folder / "project")

    assert (run.path / "inputs" / "project" / "layers.py").read_text() == LAYERS
    assert call("verify", run.path / "inputs" / "plug.py", run.path)[0] == 0
    assert run.model()[1].weight.tolist() == run.parameters["1.weight"].tolist()


def test_a_study_reuses_runs_until_a_module_outside_the_plug_ins_folder_changes(folder):
    plug_in = "import importlib\n\ndef Net():\n    return importlib.import_module('library.layers').network()\n"
    write_files(folder, {"library/layers.py": LAYERS, "scripts/plug.py": plug_in})
    recorded = []
    for text, seeds in (LAYERS, 1), (LAYERS, 2), (LAYERS.replace("10)", "10), nn.Tanh()"), 2):
        write_files(folder, {"library/layers.py": text})
        code, output = call("run", "scripts/plug.py", *write_all(folder, {"a": {"rounds": 1}}), "--seeds", seeds, "--out", "study")
        assert code == 0, output
        [runs] = starling.Study("study").runs.values()
        assert all((run.path / "inputs" / "library" / "layers.py").read_text() == text for run in runs)
        recorded.append(runs[0].path)
    assert recorded[0] == recorded[1] != recorded[2]


SCRIPT = """
import argparse
import uuid

import starling

args = argparse.ArgumentParser().parse_args([], argparse.Namespace(smoothing=0.0, rounds=1))
CONFIG = dict(width=2, name="a")
SCALE = 2 * args.smoothing

def read_scale():
    return SCALE

class Work(starling.Task):
    depth = 1
    rate: float = 1.0

    def model(self):
        return args.smoothing, CONFIG["width"], read_scale(), self.depth, self.rate, LOG

LOG = str(uuid.uuid4())
"""


@pytest.mark.parametrize(("change", "name"), [
    ("args.smoothing = 0.5", "args.smoothing"), ("CONFIG['width'] = 3", "CONFIG.width"), ("SCALE = 1", "SCALE"), ("Work.depth = 2", "Work.depth"),
    ("args.rounds = 2; CONFIG['name'] = 'b'; Work.rate = 2.0", None),
])
def test_a_setting_that_workers_would_not_see_is_an_error(folder, plug_in, monkeypatch, capsys, change, name):
    kind = plug_in(SCRIPT).definition("Work")
    exec(change, vars(sys.modules["net"]))
    (folder / "values.json").write_text(script_values.describe({"Work": kind}))
    monkeypatch.setenv(script_values.VARIABLE, "values.json")

    if name is None:
        plug_in(SCRIPT).describe()
        assert capsys.readouterr().err.startswith("note: LOG: ")
    else:
        with pytest.raises(ValueError, match=f"^{name}: the run would not use"):
            plug_in(SCRIPT).describe()


@dataclasses.dataclass
class Derived(starling.Algorithm):
    rate: float = 1.0

    def __post_init__(self):
        self.half = self.rate / 2


class Converted(starling.Task):
    root: str = "a"
    rate: float = 1.0

    def __init__(self):
        super().__init__()
        self.root = Path(self.root)
        self.rate = 1.0


def test_init_may_read_and_convert_options_but_does_not_reset_them():
    task = options.with_attributes(Converted, {"root": "b", "rate": 4, BEFORE_INIT: True})
    assert (task.root, task.rate) == (Path("b"), 4)
    assert list_options_of_init(Converted, ["root", "rate"]) == ["root"]
    assert options.with_attributes(Derived, {"rate": 4, BEFORE_INIT: True}).half == 2
    assert options.with_attributes(Derived, {"rate": 4}).half == 0.5


@pytest.mark.parametrize(("body", "names"), [
    ({"state": ["w*"]}, ["weight"]), ({"state": ["Ohio"]}, []), ({"state": {"weight": 1}}, []), ({"state": lambda self: 1}, []),
    ({"state": property(lambda self: 1 / 0)}, []), ({"state": ["weight"], "model": lambda self: self.state}, []),
])
def test_a_task_may_have_a_state_for_its_own_use(body, names):
    declared = DeclaredState(type("Work", (starling.Task,), body)(), torch.nn.Linear(2, 2).requires_grad_(False))
    assert (declared.names, declared.notes) == (names, [])


def test_only_uncalled_methods_that_look_like_hooks_get_a_note():
    methods = dict.fromkeys(["collate_fn", "metric", "training_step", "plot"], lambda self: None)
    kind = type("Work", (starling.Task,), {**methods, "loss": lambda self: self.training_step()})
    assert [note.split()[0] for note in find_ignored_methods(kind, starling.Task)] == ["Work.collate_fn", "Work.metric"]


class AttributeDict(dict):
    __getattr__ = dict.__getitem__


@dataclasses.dataclass(frozen=True)
class Counted:
    x: torch.Tensor
    count: int = dataclasses.field(init=False, default=1)


class Slotted:
    __slots__ = ("x",)

    def __init__(self, x):
        self.x = x


@pytest.mark.parametrize("kind", [AttributeDict, Counted, SimpleNamespace, Slotted, UserDict, namedtuple("Named", "x")])
def test_any_batch_is_moved_as_a_copy_of_the_same_type(kind):
    batch = kind(x=torch.zeros(1))
    [moved] = move_batch([batch], torch.device("meta"))
    assert type(moved) is kind
    assert [(one["x"] if kind is UserDict else one.x).device.type for one in (batch, moved)] == ["cpu", "meta"]
