"""The examples of the Python guides. DocumentsTests runs the commands of all pages but python.md, and test_clients.py runs client.py."""

import os
import re
import subprocess
import sys

import numpy as np
import pytest
from conftest import ROOT, SEARCH_PATH, read_page_files, run_all

import starling

PAGES = "guides/python.md", "guides/tasks.md", "reference/python-plug-ins.md"
IMPORTS = """
from data import Stripes
from measured import TopTwo, WorstClass
from median import Median
from momentum import Momentum
from ported import Ported
from sensors import Sensors
from smooth import Smooth
from stream import Stream
from turns import Turns
"""
# What "Work on your own method" in studies.md describes, with the files of python.md.
STUDIES = """
sed 's/name: Momentum, beta: 0.3/name: dfedavg/' momentum.yaml > dfedavg.yaml
./starling run momentum.py dfedavg.yaml momentum.yaml --seeds 3 --out runs/momentum-sweep \\
  --vary topology.kind=ring,complete --vary data.partition.alpha=0.1,10 --measure mean_node_accuracy
./starling run net.py dfedavg.yaml --seeds 3 --vary topology.kind=ring,complete --out runs/baseline
cp momentum.yaml first.yaml
./starling run momentum.py first.yaml --seeds 3 --vary topology.kind=ring,complete --out runs/first
./starling compare runs/baseline runs/first --vary topology.kind --measure mean_node_accuracy
"""


def shorten(code):
    """Further rounds, steps and seeds repeat the same calls, and each thread would start a worker."""
    code = code.replace("rounds: 20", "rounds: 2\nparallelism: 1").replace("steps: 5", "steps: 1")
    return re.sub(r"(seeds[ =])3", r"\g<1>1", code)


def select_task(name):
    return {
        "rounds": 2,
        "data": {"source": name, "clients": 4},
        "model": {"kind": name, "cpu_backend": "python"},
        "local": {"epochs": 1, "batch_size": 20, "learning_rate": 0.5, "shuffle": False},
    }


def assert_same_model(first, second):
    for name, values in first.parameters.items():
        np.testing.assert_allclose(values, second.parameters[name], atol=1e-5)


@pytest.fixture(autouse=True)
def examples(folder):
    for page in PAGES:
        for name, code in read_page_files(page).items():
            (folder / name).write_text(shorten(code))


# One PyTorch version suffices for the commands, because the next test trains the model and the gossip algorithm with both.
def test_the_commands_of_the_guide_train_and_sweep(folder):
    blocks = re.findall(r"^```(\w*)\n(.*?)^```", (ROOT / "docs/guides/python.md").read_text(), re.DOTALL | re.MULTILINE)
    environment = {**os.environ, "STARLING_PYTHON": sys.executable, "PYTHONPATH": SEARCH_PATH}
    for language, code in [*blocks, ("", STUDIES)]:
        if language:
            assert language == "text" or code.startswith("# file: ")
            continue
        command = shorten(code).replace("python3", sys.executable).replace("./starling", os.environ["STARLING"])
        done = subprocess.run(["sh", "-ec", command], env=environment, capture_output=True, text=True, timeout=300)
        assert done.returncode == 0, done.stdout + done.stderr

    assert len(starling.Study("runs/momentum-sweep").table) == 8
    by_beta = starling.Study("runs/beta").runs
    [plain], [accelerated] = by_beta["momentum", 0], by_beta["momentum", 0.3]
    assert accelerated.config["model"]["cpu_backend"] == "native"
    assert accelerated.hash != plain.hash


def test_the_examples_without_a_command_train(folder):
    (folder / "together.py").write_text(IMPORTS)
    small = {"rounds": 2, "model": {"kind": "linear"}, "local": {"steps": 2, "batch_size": 16, "learning_rate": 0.1}}
    ring = {**small, "topology": {"kind": "ring"}, "participation": None}
    experiments = {name: select_task(name) for name in ("Sensors", "TopTwo", "WorstClass", "Ported", "Stream")}
    experiments["dfedavg"] = {**ring, "algorithm": {"name": "dfedavg"}}
    experiments["no_momentum"] = {**ring, "algorithm": {"name": "Momentum", "beta": 0}}
    experiments["components"] = {
        **small,
        "data": {"source": "Stripes", "clients": 8},
        "model": {"kind": "Smooth"},
        "algorithm": {"name": "Median"},
        "participation": {"kind": "Turns", "groups": 4},
    }

    runs = run_all(folder, "together.py", experiments)

    assert_same_model(runs["no_momentum"], runs["dfedavg"])
    assert list(runs["components"]["participants"]) == [2, 2]
    assert list(runs["Sensors"].clients["samples"]) == [80] * 4
    accuracy = runs["TopTwo"]["test_accuracy"][-1]
    assert runs["WorstClass"]["test_accuracy"][-1] == pytest.approx(accuracy)
    assert runs["WorstClass"]["test_worst_recall"][-1] < accuracy < runs["TopTwo"]["test_top2"][-1]
    assert_same_model(runs["Ported"], runs["TopTwo"])
    assert runs["Stream"]["test_perplexity"][-1] < runs["Stream"]["test_perplexity"][0]
