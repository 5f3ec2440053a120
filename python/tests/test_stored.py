"""Runs with Python plug-ins that an earlier version left unfinished. The files in tests/stored never change."""

import shutil

import numpy as np
import pytest
from conftest import ROOT, call

import starling

STORED = ROOT / "tests" / "stored" / "4fb2eeac" / "python"


# The module has dropout, and PyTorch does not promise the same random numbers in every build.
@pytest.mark.parametrize(("name", "tolerance"), [("module", 0.02), ("batchnorm", 1e-4), ("task", 1e-4)])
def test_an_interrupted_run_resumes_to_the_model_of_the_complete_one(tmp_path, name, tolerance):
    copy = shutil.copytree(STORED, tmp_path / "stored")
    [interrupted] = (copy / "interrupted" / name).iterdir()
    [complete] = (copy / "complete" / name).iterdir()

    code, output = call("resume", copy / "experiments" / f"{name}.py", interrupted)

    assert code == 0, output
    resumed = starling.load(interrupted).parameters
    expected = starling.load(complete).parameters
    assert resumed.keys() == expected.keys()
    for key in expected:
        np.testing.assert_allclose(resumed[key], expected[key], atol=tolerance)
