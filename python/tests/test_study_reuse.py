"""What the runs of a study depend on: opened files, and the definitions of a notebook."""

import hashlib
import json
import linecache
import os
import subprocess
import sys
import types

import pytest
from conftest import DIGITS, SEARCH_PATH, call, write_all

import starling

SCALED = """
import json
from pathlib import Path

import starling

SCALE = json.loads(Path("settings.json").read_text())["scale"]


class Scaled(starling.Algorithm):
    def server(self, t, x, *, dx):
        return dict(x=x + SCALE * float(Path(__file__).with_name("late.txt").read_text()) * dx)
"""


def test_a_study_repeats_only_the_arm_whose_code_or_settings_changed(folder):
    built_in = {"rounds": 1, "model": {"kind": "linear"}}
    files = write_all(folder, {"fedavg": built_in, "scaled": {**built_in, "algorithm": {"name": "Scaled"}}})

    def run_after(edits, seeds):
        for name, text in edits.items():
            (folder / name).write_text(text)
        code, output = call("run", "scaled.py", *files, "--seeds", seeds, "--out", "study", "--json")
        assert code == 0, output
        planned, *events = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
        trained = sorted(f"{event['arm']} {event['seed']}" for event in events if event.get("is_reused") is False)
        assert planned["to_train"] == len(trained)
        return planned["reasons"], trained

    run_after({"scaled.py": SCALED, "settings.json": '{"scale": 1}', "late.txt": "1"}, 1)
    assert run_after({}, 2) == ([], ["fedavg 1", "scaled 1"])
    edits = {"settings.json": '{"scale": 0.05}', "late.txt": "2"}
    assert run_after(edits, 2) == (["late.txt changed", "settings.json changed"], ["scaled 0", "scaled 1"])
    assert run_after({"scaled.py": SCALED + "# A comment.\n"}, 2) == (["scaled.py changed"], ["scaled 0", "scaled 1"])
    assert not list((folder / "study").rglob("settings.json"))


OPENING = """
import json, linecache, os, tempfile
from pathlib import Path
from starling._plugin.opened_files import MAX_BYTES, OpenedFiles
from starling._protocol import notes

for name in ["own/beside.txt", "settings.txt", "helper.py", *(f"sample-{number}" for number in range(100))]:
    Path(name).write_text("1")
Path("large.bin").write_bytes(bytes(MAX_BYTES + 1))
tempfile.gettempdir()
OpenedFiles(Path("own").absolute()).install()

import helper
linecache.getlines("helper.py")
for name in json.__file__, os.devnull, "large.bin", Path("own/beside.txt").absolute():
    open(name).close()
for number in range(100):
    open(f"sample-{number}").close()
open("settings.txt", "r+").close()
for mode in "wr":
    open("log.txt", mode).close()
with tempfile.TemporaryDirectory() as temporary:
    Path(temporary, "scratch").write_text("1")
try:
    open("override.txt")
except FileNotFoundError:
    print(json.dumps(notes.take()))
"""


def test_only_a_bounded_number_of_the_users_files_is_reported(folder):
    (folder / "own").mkdir()
    (folder / "script.py").write_text(OPENING)
    findings = json.loads(subprocess.check_output([sys.executable, "script.py"], env={**os.environ, "PYTHONPATH": SEARCH_PATH}))

    names = ["<plug-in>/beside.txt", *(f"sample-{number}" for number in range(64)), "settings.txt"]
    expected = [["read", name, hashlib.sha256(b"1").hexdigest(), "import"] for name in names]
    large = ["read_large", "large.bin", str(folder / "large.bin"), str((folder / "large.bin").stat().st_mtime_ns), "import"]
    assert findings == [large, *expected, ["has_written"], ["wrote", "log.txt"], ["read", "override.txt", "missing", "import"]]


@pytest.fixture
def kernel(monkeypatch):
    """Executes a cell as a new kernel does, with another file name each time. Returns the namespace."""
    pytest.importorskip("cloudpickle")
    kernels = []

    def execute(text):
        kernels.append(types.ModuleType("__main__"))
        file = f"<cell-{len(kernels)}>"
        monkeypatch.setitem(sys.modules, "__main__", kernels[-1])
        monkeypatch.setitem(linecache.cache, file, (len(text), None, text.splitlines(keepends=True), file))
        exec(compile(text, file, "exec"), vars(kernels[-1]))
        return vars(kernels[-1])

    return execute


DEFINITIONS = """
import collections, dataclasses, enum, functools, typing
import numpy as np
import torch
from math import sin as wave

UNUSED, NESTED, NAMES = 100, 101, {"a", "b", "c102"}
TENSOR, ARRAY, LAYER = torch.tensor([103.]), np.array([104]), torch.nn.PReLU(init=105.)
ORDERED = collections.OrderedDict(rate=106)
FIRST = []
SECOND = FIRST

class Mode(enum.Enum):
    FAST = 107

@dataclasses.dataclass
class Config:
    rate: typing.Optional[float] = 108

CONFIG = Config(109)

def scale_by(factor):
    def decorate(function):
        @functools.wraps(function)
        def wrapper(*arguments):
            return factor * function(*arguments)
        return wrapper
    return decorate

@scale_by(110)
def helper(x, shift=111, *, other=112):
    return helper(x - 1) if x else (lambda: NESTED)()

PARTIAL = functools.partial(helper, 113)

class Base(torch.nn.Module):
    width = 114

    @property
    def depth(self):
        return 115

    @staticmethod
    def count():
        return 116

class Net(Base):
    @torch.no_grad()
    def forward(self, x):
        return super().forward(x + 117), x in {"d", "e118"}, NAMES, TENSOR, ARRAY, LAYER, ORDERED, Mode.FAST, CONFIG, PARTIAL, FIRST, SECOND, wave
"""


def test_a_notebooks_digest_follows_everything_that_its_definitions_use_and_nothing_else(kernel):
    from starling._notebook.identity import Identity

    def compute_digest(text):
        return Identity(kernel(text)["Net"]).digest

    edits = [(str(number), "999") for number in range(101, 119)]
    edits += [("x + ", "x - "), ("no_grad", "enable_grad"), ("SECOND = FIRST", "SECOND = []"), ("sin", "cos"), ("114", "114.0")]
    digest = compute_digest(DEFINITIONS)

    assert [old for old, new in edits if compute_digest(DEFINITIONS.replace(old, new)) == digest] == []
    assert compute_digest("# A comment.\n" + DEFINITIONS.replace("100", "999")) == digest
    script = DEFINITIONS + "from starling._notebook.identity import Identity\nprint(Identity(Net).digest)"
    environment = {**os.environ, "PYTHONPATH": SEARCH_PATH, "PYTHONHASHSEED": "7"}
    assert subprocess.check_output([sys.executable, "-c", script], env=environment, text=True).strip() == digest


def test_a_digest_follows_annotations_but_not_their_lines(kernel):
    from starling._notebook.identity import Identity

    cell = "class Mean:\n    rate: float = 1\n"
    first, moved, changed = (Identity(kernel(text)["Mean"]).digest for text in (cell, "\n\n" + cell, cell.replace("float", "int")))
    assert first == moved != changed


def test_a_value_without_a_stable_form_counts_by_its_pickle(kernel):
    from starling._notebook.identity import Identity

    cell = "import torch\nVALUE = (%d * torch.eye(2)).to_sparse()\ndef read():\n    return VALUE\n"
    assert Identity(kernel(cell % 1)["read"]).digest != Identity(kernel(cell % 2)["read"]).digest


CELL = """
import torch

TOKEN, GAIN = "a secret", 1.0


class Net(torch.nn.Linear):
    def __init__(self):
        super().__init__(64, 10)

    def forward(self, x):
        return GAIN * super().forward(x.flatten(1))
"""


def test_a_notebook_keeps_its_runs_until_a_global_changes(folder, kernel, capsys):
    def run_study(cell):
        local = {"steps": 1, "batch_size": 8, "learning_rate": 0.1}
        keys = dict(rounds=1, data={"source": "digits", "clients": 2}, model={"kind": cell["Net"]}, local=local, algorithm={"name": "fedavg"})
        return starling.study({"a": {}}, seeds=1, keep_checkpoints=True, **keys).runs["a"][0]

    cell = kernel(CELL)
    first = run_study(cell)
    assert type(first.model()) is cell["Net"]
    assert run_study(kernel("\n" + CELL)).path == first.path
    cell["GAIN"] = 2.0
    assert type(first.model()) is not cell["Net"]
    assert run_study(cell).hash != first.hash

    assert "1 run: 0 kept, 1 to train (the notebook's definitions changed)" in capsys.readouterr().err
    assert (first.path / "checkpoint" / "state.bin").exists()


def test_a_notebooks_file_has_the_source_of_its_classes_for_tracebacks(kernel, plug_in):
    from starling._notebook.pickled_file import write_definitions

    text = write_definitions({"Net": kernel(CELL)["Net"]})
    del linecache.cache["<cell-1>"]
    program = plug_in(text)
    with pytest.raises(AttributeError) as failure:
        program.definition("Net")()(None)

    assert "#| class Net(torch.nn.Linear):" in text and "secret" not in text
    assert program.explain(failure.value).splitlines() == [
        "cell of Net:12: AttributeError: 'NoneType' object has no attribute 'flatten'", "    return GAIN * super().forward(x.flatten(1))"]


def test_dict_arms_give_the_table_of_a_file_with_arms(tmp_path):
    shared = {**DIGITS, "rounds": 2, "model": {"kind": "linear"}, "topology": {"kind": "ring"}}
    options = dict(seeds=1, tune={"local.momentum": [0, 0.5]}, vary={"topology.kind": ["ring", "star"]})
    arms = {
        "dfedsam": {"algorithm.name": "dfedsam", "tune": {"algorithm.rho": [0.01, 0.1]}},
        "fedavg": {"algorithm": {"name": "fedavg"}},
        "complete": {"algorithm.name": "dfedavg", "topology": {"kind": "complete"}},
    }
    (tmp_path / "paper.yaml").write_text(json.dumps({**shared, "arms": arms}))

    study = starling.study(arms, out=tmp_path / "dicts", **options, **shared)

    assert study.table == starling.study(tmp_path / "paper.yaml", out=tmp_path / "file", **options).table
    assert study.runs["complete", "ring"][0].path == study.runs["complete", "star"][0].path
    assert len(json.loads((study.path / "study.json").read_text())["arms"][0]["search"]["tried"]) == 4
