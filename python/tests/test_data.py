"""Data sets of PyTorch as sources."""

import importlib
import io
import sys

import numpy as np
import pytest
from conftest import read_page_files

import starling as package
from starling._data import samples

SPLIT = """
class Split(Stripes):
    def __init__(self, train: bool):
        super().__init__(80 if train else 16, seed=int(train))
"""


@pytest.fixture
def data(folder):
    (folder / "data.py").write_text(read_page_files("guides/python.md")["data.py"] + SPLIT)
    sys.modules.pop("data", None)
    importlib.invalidate_caches()
    return importlib.import_module("data")


def test_a_data_set_is_what_its_file_would_be(data):
    with open("stripes.npz", "wb") as file:
        samples.write(file, {"": (data.Split(True), data.Split(False))})
    others = {"clients": 8, "partition": {"kind": "dirichlet", "alpha": 0.5}}
    own, stored = (
        package.run("digits.yaml", rounds=2, model={"kind": "linear"}, data={**source, **others})
        for source in ({"source": data.Split}, {"source": "npz", "path": "stripes.npz"})
    )
    assert own.hash == stored.hash and own["test_accuracy"][-1] == stored["test_accuracy"][-1]
    assert own.manifest["hashes"]["data"] == stored.manifest["hashes"]["data"]


@pytest.mark.parametrize(("count", "code", "message"), [(50, 0, "40"), (0, 2, "Stripes has no samples")])
def test_options_of_a_data_set_are_keys_of_its_source(data, starling, count, code, message):
    source = f"data={{ source: Stripes, count: {count}, clients: 8 }}"
    found, text = starling("data", "show", "data.py", "digits.yaml", "--set", "model.kind=linear", "--set", source)
    assert found == code and message in text, text


@pytest.mark.parametrize(
    ("pairs", "message"),
    [
        ([], "list has no samples"),
        ([([1, 2], 0), ([1], 0)], r"sample 1 has shape \(1,\), but sample 0 has \(2,\)"),
        ([[1, 2, 3]], r"sample 0 must be a pair \(x, y\)"),
        ([([1], [0, 1])], "where the label y is a single number or string"),
    ],
)
def test_samples_that_make_no_array_are_refused(pairs, message):
    with pytest.raises(TypeError, match=message):
        samples.write(io.BytesIO(), {"": (pairs, None)})


def test_labels_may_be_text_and_numbers():
    for labels in ["a", "b"], [0.5, 1.5], [2, 7]:
        file = io.BytesIO()
        samples.write(file, {"": ([(np.zeros(3), label) for label in labels], None)})
        file.seek(0)
        stored = np.load(file)
        assert stored["X"].shape == (2, 3) and stored["y"].tolist() == labels
