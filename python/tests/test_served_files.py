"""A server warns if a plug-in reads other files there than on the submitter's machine, or earlier in the experiment."""

import hashlib
import json
from pathlib import Path

from test_served_code import server, succeed, wait_for, waiting_workers  # noqa: F401

PLUG_IN = '''
import os
import time
from pathlib import Path

import numpy as np

import starling

SCALE = float(Path("scale.txt").read_text())


class Steps(starling.Client):
    def data(self, train):
        return [0]

    def parameters(self):
        return [np.zeros(1)]

    def fit(self, parameters, samples, config):
        while parameters[0][0] > 0 and os.path.exists("hold"):
            Path(f"waiting-{os.getpid()}").touch()
            time.sleep(0.05)
        return [parameters[0] + SCALE * float(Path("step.txt").read_text())], 1, {}

    def evaluate(self, parameters, samples, config):
        return 0.0, 1, {"value": parameters[0][0]}
'''
NET = """
from torch import nn

WIDTH = int(open("width.txt").read())


class Net(nn.Sequential):
    def __init__(self):
        super().__init__(nn.Flatten(), nn.Linear(64, WIDTH), nn.Linear(WIDTH, 10))
"""
STEPS = "rounds: 2\nparallelism: 1\ndata: { source: Steps, clients: 1 }\nmodel: { kind: Steps }\nalgorithm: { name: fedavg }\n"
WAITING = STEPS.replace("clients: 1", "clients: 1, external_clients: 1")
BUILT_IN = """rounds: 1
data: { source: digits, clients: 2 }
model: { kind: linear }
local: { steps: 1, batch_size: 8, learning_rate: 0.1 }
algorithm: { name: fedavg }
"""


def write_project():
    for name, text in {"steps.py": PLUG_IN, "steps.yaml": STEPS, "built-in.yaml": BUILT_IN, "scale.txt": "1", "step.txt": "1"}.items():
        Path(name).write_text(text)


def read_manifest(server, name):  # noqa: F811
    server.finish(name)
    return json.loads(server.request(f"/{name}/files/manifest.json"))


def hash_text(text):
    return hashlib.sha256(text.encode()).hexdigest()


def test_a_server_warns_of_files_that_differ_from_the_submitters_or_change_in_a_round(server, monkeypatch):  # noqa: F811
    write_project()
    server.start("steps.py")
    with monkeypatch.context() as patch:
        patch.chdir("new")
        write_project()
        Path("scale.txt").write_text("2")
        output = succeed("run", "steps.py", "steps.yaml", *server.options)
        manifest = json.loads(next(Path("runs").glob("*/*/manifest.json")).read_text())
        unused = server.submit("steps.py", "built-in.yaml")
    warning = manifest["observations"][0]
    assert "did not read the submitter's version of scale.txt on silo " in warning
    assert output.count(warning) == 1 and f"- {warning}" in output and not manifest.get("mixed_kernels")
    assert manifest["program"]["opened_files"] == {"scale.txt": hash_text("1"), "step.txt": hash_text("1")}
    assert server.finish(unused)["message"] == ""

    # An experiment that waits for an external client keeps the workers alive between the following ones.
    Path("scale.txt").write_text("3")
    server.post(WAITING)
    first = server.submit("steps.py", "steps.yaml")
    assert server.finish(first)["message"] == ""
    Path("step.txt").write_text("5")
    for name in server.post(STEPS), server.post(STEPS):
        assert read_manifest(server, name)["program"]["opened_files"] == {"scale.txt": hash_text("3"), "step.txt": hash_text("5")}
        assert server.final_value(name) == 30 and server.status(name)["message"] == ""

    Path("hold").touch()
    edited = server.post(STEPS)
    wait_for(waiting_workers)
    Path("step.txt").write_text("7")
    Path("hold").unlink()
    assert "more than one version of step.txt on silo " in server.finish(edited)["message"]
    assert server.status(first)["message"] == ""


def test_a_study_on_a_server_follows_the_submitters_files(server, monkeypatch):  # noqa: F811
    def run_study():
        output = succeed("run", "steps.py", "steps.yaml", "--seeds", "1", "--out", "study", *server.options)
        return next(line for line in output.splitlines() if line.startswith("1 run: ")), output

    write_project()
    server.start("steps.py")
    assert "warning" not in run_study()[1]
    Path("scale.txt").write_text("2")
    Path("step.txt").write_text("2")
    plan, output = run_study()
    assert plan == "1 run: 0 kept, 1 to train (scale.txt changed; step.txt changed)" and "warning" not in output

    # In another directory, the submitter's files differ from the server's on purpose.
    monkeypatch.chdir("new")
    write_project()
    for kept in 0, 1:
        plan, output = run_study()
        assert plan.startswith(f"1 run: {kept} kept")
        assert "warning: steps: The plug-in did not read the submitter's version of scale.txt on silo " in output
        assert "warning: steps: the server has other versions of step.txt than this machine" in output


def test_the_files_of_a_translated_module_are_not_compared(server, monkeypatch):  # noqa: F811
    Path("net.py").write_text(NET)
    Path("width.txt").write_text("4")
    server.start("net.py")
    monkeypatch.chdir("new")
    Path("net.py").write_text(NET)
    Path("width.txt").write_text("8")
    Path("net.yaml").write_text(BUILT_IN.replace("linear", "Net"))

    name = server.submit("net.py", "net.yaml")

    assert server.finish(name)["message"] == ""
    assert "opened_files" not in read_manifest(server, name)["program"]
    tables = {table.name for table in Path("../served/experiments", name).iterdir()}
    assert "otherkernels" not in tables
