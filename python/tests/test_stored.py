"""Runs with Python plug-ins that an earlier version left unfinished. The files in tests/stored never change."""

import os
import re
import shutil
import subprocess
import sys

import numpy as np
import pytest
from conftest import ROOT, SEARCH_PATH, call
from test_served_code import Server

import starling

STORED = ROOT / "tests" / "stored"


def copy_stored(version, folder):
    archive = STORED / f"{version}.tar.gz"
    if not archive.exists():
        return shutil.copytree(STORED / version / "python", folder / "python").parent
    subprocess.run(["tar", "-xf", archive, "--strip-components=1"], cwd=folder, check=True)
    return folder


# The module has dropout, and PyTorch does not promise the same random numbers in every build.
@pytest.mark.parametrize(("version", "name", "tolerance"), [
    ("4fb2eeac", "module", 0.02),
    ("4fb2eeac", "batchnorm", 1e-4),
    ("4fb2eeac", "task", 1e-4),
    ("dadfd328", "gossip", 1e-4),
    ("dadfd328", "loop", 1e-4),
    ("dadfd328", "shapes", 1e-4),
    ("4f601473", "lent", 1e-4),
    ("4f601473", "logged", 1e-4),
    ("4f601473", "task", 1e-4),
    ("7d30e77a", "messages", 1e-4),
    ("7d30e77a", "one-way", 1e-4),
    ("7d30e77a", "probabilities", 1e-4),
    ("7d30e77a", "sends", 1e-4),
    ("5864ecd0", "device-tensors", 1e-4),
    ("5864ecd0", "feedback", 1e-4),
    ("5864ecd0", "task", 1e-4),
    ("5864ecd0", "terms", 1e-4),
    ("d3be95b8", "python-task", 1e-4),
])
def test_an_interrupted_run_resumes_to_the_model_of_the_complete_one(tmp_path, version, name, tolerance):
    copy = copy_stored(version, tmp_path) / "python"
    [interrupted] = (copy / "interrupted" / name).iterdir()
    [complete] = (copy / "complete" / name).iterdir()
    plugin = "plugin.py" if version in ("7d30e77a", "5864ecd0", "d3be95b8") else f"{name}.py"

    code, output = call("resume", copy / "experiments" / plugin, interrupted, cwd=tmp_path)

    assert code == 0, output
    resumed = starling.load(interrupted).parameters
    expected = starling.load(complete).parameters
    assert resumed.keys() == expected.keys()
    for key in expected:
        np.testing.assert_allclose(resumed[key], expected[key], atol=tolerance)


def test_a_killed_server_finishes_its_uploaded_code_and_its_study(tmp_path, monkeypatch):
    monkeypatch.chdir(copy_stored("7d30e77a", tmp_path))
    shutil.move("server/data", "served")
    shutil.copy("server/token-admin", "token")
    [uploaded] = re.findall("served-messages.*", (tmp_path / "server/ids").read_text())
    [complete] = (tmp_path / "python/complete/messages").iterdir()
    study = "experiments/arm-a.yaml experiments/arm-b.yaml --seeds 2 --set local.steps=3000 --set rounds=30 --out server/study"
    server = Server()
    server.token = (tmp_path / "token").read_text().strip()
    server.start("--accept-code")
    try:
        code, output = call("run", *study.split(), *server.options, cwd=tmp_path)
        server.finish(uploaded)
        call("fetch", uploaded, "--out", "uploaded", *server.options, cwd=tmp_path)
    finally:
        server.stop()

    assert code == 0, output
    assert (tmp_path / "server/study/table.csv").read_text() == (tmp_path / "server/study-table.csv").read_text()
    runs = {run.name for run in tmp_path.glob("server/study/arm-*/*")}
    assert runs == set(re.findall("arm-.*", (tmp_path / "server/ids").read_text()))
    [model] = tmp_path.glob("uploaded/**/model.npz")
    np.testing.assert_allclose(np.load(model)["params"], np.load(complete / "model.npz")["params"], atol=1e-4)


def test_a_supplement_with_code_is_verified(tmp_path):
    stored = copy_stored("7d30e77a", tmp_path) / "python"
    shutil.unpack_archive(stored / "study/study.zip", tmp_path / "sent")
    shutil.copy(stored / "experiments/settings.json", tmp_path / "sent/code/python/experiments")

    code, output = call("verify", "python/experiments/plugin.py", stored / "study/study.zip", cwd=tmp_path / "sent/code")

    assert code == 0, output


def test_a_script_for_an_earlier_version_still_runs(tmp_path):
    environment = {**os.environ, "PYTHONPATH": SEARCH_PATH}

    done = subprocess.run([sys.executable, "python/program.py"], cwd=copy_stored("4f601473", tmp_path), env=environment, capture_output=True)

    assert done.returncode == 0 and done.stdout.endswith(b"ok\n"), done.stderr.decode()
