"""Notebooks in a real Jupyter kernel."""

import os
import re
import shlex
import subprocess

import numpy as np
import pytest
from conftest import ROOT, SEARCH_PATH, call

import starling

nbclient = pytest.importorskip("nbclient")
nbformat = pytest.importorskip("nbformat")


@pytest.fixture
def execute(folder, monkeypatch):
    """Executes a notebook in a new kernel, and returns the outputs of all cells."""
    monkeypatch.setenv("PYTHONPATH", SEARCH_PATH)
    for name in "IPYTHONDIR", "JUPYTER_DATA_DIR", "TMPDIR":
        monkeypatch.setenv(name, str(folder))

    def execute_all(notebook, **options):
        nbclient.NotebookClient(notebook, kernel_name="python3", timeout=300, startup_timeout=300, **options).execute()
        return [output for cell in notebook.cells for output in cell.get("outputs", [])]

    return execute_all


def join_printed(outputs):
    return "".join(output.get("text", "") for output in outputs)


def test_the_example_runs_and_adds_a_seed_after_a_restart(folder, execute):
    text = (ROOT / "examples/notebook/topology.ipynb").read_text()

    first = execute(nbformat.reads(text, 4))
    second = execute(nbformat.reads(text.replace("seeds=2", "seeds=3"), 4))

    trials = len(list(folder.glob("runs/topology/tuning/*/*/manifest.json")))
    assert trials > 16
    assert f"done: {trials + 16}/{trials + 16} runs ({trials} tuning, 16 trained)" in join_printed(first)
    assert f"done: {trials + 24}/{trials + 24} runs ({trials + 16} kept, 8 trained)" in join_printed(second)
    assert len(list(folder.rglob("manifest.json"))) == trials + 24
    partition, study, run = [output.data["text/html"] for output in second if output.output_type == "execute_result"]
    assert "class_9" in partition
    assert ">heavy</td>" in study and "data:image/svg+xml" in study
    assert "mean_node_accuracy" in run
    history = starling.Study("runs/topology").history
    assert np.array_equal(history["drift"] > 0, history["arm"] == "heavy")
    assert (folder / "runs/topology.pdf").read_bytes().startswith(b"%PDF")


DEFINITIONS = """import os
import starling

def check(z):
    if os.path.exists("broken"):
        return z @ z[:3]

class Bad(starling.Gossip):
    def mix(self, f, x, *, z):
        if f.round == 3:
            check(z)
        return dict(x=z)

class Stop(starling.Gossip):
    def mix(self, f, x, *, z):
        breakpoint()
        return dict(x=z)

starling._launcher.error_output.HOLD_SECONDS = 300
base = dict(rounds=4, parallelism=1, data=dict(source="digits", clients=4), model=dict(kind="linear"), topology=dict(kind="ring"),
            local=dict(steps=1, batch_size=8, learning_rate=0.1))
"""


def test_errors_name_the_line_once_and_their_commands_work(folder, execute):
    (folder / "broken").touch()
    cells = [DEFINITIONS, "starling.run(base, algorithm=dict(name=Bad))", "starling.run(base, algorithm=dict(name=Stop))"]

    outputs = execute(nbformat.v4.new_notebook(cells=list(map(nbformat.v4.new_code_cell, cells))), allow_errors=True)

    failure, stop = [output.evalue for output in outputs if output.output_type == "error"]
    assert re.search(r"Bad.*:6: RuntimeError: .*\n +return z @ z\[:3\]\n +called from .*:11: check\(z\)", failure), failure
    assert "RuntimeError" not in join_printed(outputs) and "--set" not in failure

    (folder / "broken").unlink()
    hint = shlex.split(failure.split("Resume with: starling ")[1])
    code, output = call(*hint)
    assert code == 0, output
    assert len(starling.resume(hint[-1], rounds=5)["round"]) == 5

    terminal = ["script", "--quiet", "--command", stop.splitlines()[-1], os.devnull]
    environment = {**os.environ, "STARLING_TEST_FORKS": ""}
    typed = "p ('size', z.numel())\n" + "continue\n" * 100
    screen = subprocess.run(terminal, input=typed, env=environment, capture_output=True, text=True, timeout=300).stdout
    assert "('size', 650)" in screen, screen
