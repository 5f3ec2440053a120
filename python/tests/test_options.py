"""An ordinary PyTorch file loads as it is: what an experiment can name, and with which options."""

import json
import random
import sys
from pathlib import Path

import numpy as np
import pytest

HEAD = """
import functools
from pathlib import Path
from typing import TYPE_CHECKING, List, Literal, Optional, Sequence, Tuple, Union
import numpy as np
import starling
from torch import nn
from torch.utils.data import DataLoader, Dataset, TensorDataset
if TYPE_CHECKING:
    from nowhere import Config
"""


def described(program, section):
    return {kind["name"]: kind for kind in json.loads(json.dumps(program.describe(), allow_nan=False))[section]}


@pytest.mark.parametrize("future", ["", "from __future__ import annotations"])
@pytest.mark.parametrize(
    ("argument", "option"),
    [
        ("a=8", ["Integer", 8, False]),
        ("a=0", ["Number", 0, False]),
        ("a: float = 2", ["Number", 2, False]),
        ("a=np.int64(3)", ["Integer", 3, False]),
        ("a=2 ** 40", ["Number", 2 ** 40, False]),
        ("a=float('inf')", ["Number", None, False]),
        ("a=(1, 0.5)", ["Numbers", [1, 0.5], False]),
        ("a: Optional[List[int]] = None", ["Integers", None, False]),
        ("a: 'Sequence[float] | None' = None", ["Numbers", None, False]),
        ("a: List[int] = []", ["Integers", None, False]),
        ("a: Union[str, Path]", ["Text", None, True]),
        ("a: Literal['x', 'y']", ["Text", None, True]),
        ("a", ["Text", None, True]),
        ("a=None", None),
        ("a=nn.ReLU", None),
        ("a={'b': 1}", None),
        ("a: 'Config' = None", None),
        ("*a, **b", None),
    ],
)
def test_an_argument_is_an_option_or_keeps_its_default(plug_in, future, argument, option):
    net = described(plug_in(f"{future}{HEAD}\nclass Net(nn.Module):\n    def __init__(self, classes, {argument}): pass"), "models")["Net"]
    assert (net["fault"], net["options"]) == (None, [["a", *option]] if option else [])


def test_annotated_attributes_of_an_algorithm_are_its_options(plug_in):
    lazy = "Config" if sys.version_info >= (3, 14) else "'Config'"
    program = plug_in(HEAD + f"""
class Base(starling.Algorithm):
    lr: float = 1
    config: {lazy} = None
    def client(self, f: {lazy}, x): pass
class Mine(Base):
    lr: float = 2
    clip: float = float("inf")
    steps: int
""")
    options = described(program, "algorithms")["Mine"]["options"]
    assert options == [["lr", "Number", 2, False], ["clip", "Number", None, False], ["steps", "Integer", None, True]]
    algorithm = program.algorithm("Mine", {"lr": 0.5, "clip": None, "steps": 3})
    assert (algorithm.lr, algorithm.clip, algorithm.steps) == (0.5, float("inf"), 3)


def test_classes_and_functions_can_be_named_and_faults_stay_with_them(folder, plug_in):
    (folder / "layers_of_test.py").write_text("from torch import nn\nclass Small(nn.Linear): pass\ndef small() -> nn.Module: pass")
    program = plug_in(HEAD + """
from dataclasses import dataclass
from layers_of_test import Small, small
class Block(nn.Module):
    def __init__(self, config: "Config"): pass
def count() -> int: pass
def _private(): pass
def load() -> Dataset: pass
def unknown(): return 1
Alias, Part = Small, functools.partial(Small, 2, 3)
""")
    models = described(program, "models")
    assert set(models) == {"Small", "small", "Block", "unknown", "Alias", "Part"}
    assert set(described(program, "sources")) == {"TensorDataset", "load", "unknown"}
    assert [name for name, kind in models.items() if kind["fault"]] == ["Block"] and "Block requires config" in models["Block"]["fault"]
    assert [file["name"] for file in program.describe_sources()["files"]] == ["net.py", "layers_of_test.py"]
    assert program.module("Part", {}, {}).weight.shape == (3, 2)
    with pytest.raises(TypeError, match="unknown returned a int, but a model must be a torch.nn.Module"):
        program.module("unknown", {}, {})


def test_values_arrive_with_the_types_that_the_code_declares(plug_in):
    program = plug_in(HEAD + """
def net(size, root, folder: Path, scale=1.0, hidden=(4, 5), features=(6, 7), clip=float("inf"), layers: List[int] = []):
    module = nn.Identity()
    module.values = size, root, folder, scale, hidden, features, clip, layers
    return module
def of_lists(hidden=(4, 5)):
    return nn.Linear(*([3] + hidden)[:2])
""")
    values = dict(size="12", root="./data", folder="a", scale=2, hidden=[8], features=[6, 7], clip=None, layers=None)
    found = program.module("net", values, {"features": 64}).values
    assert repr(found) == repr((12, "./data", Path("a"), 2.0, (8,), (6, 7), float("inf"), []))
    assert program.module("of_lists", {"hidden": [4, 5]}, {}).weight.shape == (4, 3)


def test_a_function_gives_a_dataset_or_a_pair_of_them(plug_in):
    program = plug_in(HEAD + """
import torch
def one(count=3): return TensorDataset(torch.zeros(count, 2), torch.zeros(count))
def pair(): return one(4), one(2)
def loaders(): return DataLoader(one()), DataLoader(one())
""")
    assert program.samples("one", {})[1] is None and list(map(len, program.samples("pair", {}))) == [4, 2]
    with pytest.raises(TypeError, match="loaders returned a DataLoader; return its dataset"):
        program.samples("loaders", {})


def test_the_file_sees_no_arguments_and_the_same_random_numbers_each_time(plug_in):
    text = """
import argparse, random, sys, numpy, torch
argparse.ArgumentParser().parse_args()
seen = list(sys.argv), random.random(), numpy.random.rand(), float(torch.rand(1))
"""
    plug_in(text)
    first = sys.modules["net"].seen
    random.random(), np.random.rand()
    plug_in(text)
    assert sys.modules["net"].seen == first and first[0] == ["net.py"]
