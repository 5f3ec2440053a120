"""The Python versions of built-in algorithms either equal them, or stop with an error."""

import json
import shutil

import numpy as np
import pytest
from conftest import ROOT, call, read_page_files, run_all, write_all

from starling import Algorithm
from starling._plugin.signatures import describe_algorithm
from starling._reflection.options import with_attributes

PLUG_IN = """
import algorithms
import starling
from algorithms import FedProx, Scaffold
from core.dfedsam import DFedSAM
from core.econtrol import EControl
from core.fedau import FedAU
from core.fedavg import FedAvg
from core.fedspeed import FedSpeed
from core.onebit_adam import OneBitAdam
from gossip import Choco, DFedSam

class ShortFedSpeed(algorithms.FedSpeed):
    pass

class SkipsRound(starling.Participation):
    def select(self, round, clients, rng):
        return [] if round == 2 else list(range(clients))

class Dividing(starling.Gossip):
    def send(self, f, x):
        y = (x - x) / (x - x).norm()
        for batch in f.batches():
            y -= f.rate * f.gradient(y, batch)
        return dict(x=x, z=y)
"""
TOP_K = {"kind": "top_k", "fraction": 0.1}
ADAM = dict(warmup_rounds=4, epsilon=0.001, beta1=0.8, beta2=0.99)
SETTINGS = {
    "plain": {},
    "weight_decay": dict(local={"weight_decay": 0.05}),
    "clip_norm": dict(local={"clip_norm": 0.3}),
    "momentum": dict(local={"momentum": 0.5}),
    "decay": dict(local={"learning_rate_decay": 0.9}),
    "sampled": dict(participation={"kind": "uniform", "count": 2}),
    "top_k": dict(compression={"up": TOP_K}),
    "feedback": dict(compression={"up": {**TOP_K, "error_feedback": True}}),
}
SOLVER_KEYS = ["weight_decay", "clip_norm", "momentum"]
# The built-in's section, the class's options, the settings that the built-in rejects, and those that only the class rejects.
PAIRS = {
    "FedAvg": (dict(name="fedavg", server_learning_rate=0.7), dict(weighting="samples", server_learning_rate=0.7), [], []),
    "FedAU": (dict(name="fedau", interval_cutoff=2), dict(interval_cutoff=2), [], []),
    "FedSpeed": ({"name": "fedspeed", "lambda": 5, "alpha": 0.7}, dict(lam=5, alpha=0.7), [], []),
    "DFedSAM": (dict(name="dfedsam", gossip_steps=2), dict(phases=2), ["top_k", "feedback"], []),
    "EControl": (dict(name="econtrol"), {}, ["momentum", "feedback"], ["sampled"]),
    "OneBitAdam": (dict(name="onebit_adam", **ADAM), ADAM, ["momentum", "sampled", "top_k", "feedback"], ["weight_decay"]),
    "Scaffold": (dict(name="scaffold"), {}, [], SOLVER_KEYS),
    "ShortFedSpeed": (dict(name="fedspeed"), {}, [], SOLVER_KEYS),
    "FedProx": (dict(name="fedprox"), {}, [], SOLVER_KEYS),
    "DFedSam": (dict(name="dfedsam"), {}, ["top_k", "feedback"], SOLVER_KEYS),
    "Choco": (dict(name="choco_sgd", consensus_step=0.3), {}, ["sampled", "feedback"], []),
}
AGREEING = [(name, setting) for name, pair in PAIRS.items() for setting in SETTINGS if setting not in pair[2] + pair[3]]


def experiment(name, is_built_in=False, local={}, **keys):
    built_in, options, _, _ = PAIRS[name]
    steps = 1 if name in ("EControl", "OneBitAdam") else 2
    rate = 0.003 if name == "OneBitAdam" else 0.1
    if name in ("DFedSAM", "DFedSam", "Choco"):
        keys["topology"] = {"kind": "ring"}
    if name in ("EControl", "Choco"):
        keys.setdefault("compression", {"up": {"kind": "none"}})
    if name == "OneBitAdam" and not is_built_in:
        keys.setdefault("compression", {"up": {"kind": "sign", "scale": "l2"}})
    return {
        "seed": 1, "rounds": 10, "model": {"kind": "mlp", "hidden": [16]}, "participation": {"kind": "full"}, "evaluation": {"every": 10},
        "data": {"source": "digits", "train_samples": 300, "clients": 5, "partition": {"kind": "dirichlet", "alpha": 0.3}},
        "local": {"steps": steps, "batch_size": 16, "learning_rate": rate, **local},
        "algorithm": built_in if is_built_in else {"name": name, **options}, **keys,
    }


def measure_distance(one, other):
    return max(np.abs(values - other.parameters[key]).max() for key, values in one.parameters.items())


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = shutil.copytree(ROOT / "examples/python", tmp_path_factory.mktemp("core") / "python")
    (folder / "net.py").write_text(PLUG_IN)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    experiments = {
        f"{index}-{is_built_in}": experiment(name, is_built_in, **SETTINGS[setting])
        for index, (name, setting) in enumerate(AGREEING) for is_built_in in (False, True)
    }
    runs = run_all(home, "net.py", {**experiments, "twice": experiment("EControl", **SETTINGS["feedback"])})
    return {"twice": runs["twice"], **{case: (runs[f"{index}-False"], runs[f"{index}-True"]) for index, case in enumerate(AGREEING)}}


@pytest.mark.parametrize("name, setting", AGREEING)
def test_a_copy_equals_its_built_in(runs, name, setting):
    copy, built_in = runs[name, setting]
    assert measure_distance(copy, built_in) < 1e-5
    assert sum(copy["bytes_up"] + copy["bytes_down"]) == pytest.approx(sum(built_in["bytes_up"] + built_in["bytes_down"]), rel=0.05)
    if setting != "plain":
        assert measure_distance(copy, runs[name, "plain"][0]) > 1e-4


def test_a_copy_rejects_the_keys_that_it_would_ignore(home):
    cases = [(name, key) for name, pair in PAIRS.items() for key in pair[3] if key in SOLVER_KEYS]
    files = write_all(home, {f"{name}-{key}": experiment(name, **SETTINGS[key]) for name, key in cases})
    code, output = call("run", "net.py", *files, cwd=home)
    assert code == 2, output
    for name, key in cases:
        assert f"local.{key}: {name} has its own update rule" in output


@pytest.mark.parametrize("name, keys, remedy", [
    *((name, *case) for name in ("EControl", "OneBitAdam") for case in [
        (SETTINGS["sampled"], "set participation: { kind: full }"),
        (dict(participation={"kind": "SkipsRound"}), "set participation: { kind: full }"),
        (dict(local={"steps": 2}), "set local.steps: 1"),
    ]),
    ("OneBitAdam", dict(compression={}), "set compression.up: { kind: sign, scale: l2 }"),
    ("OneBitAdam", dict(compression={"up": {"kind": "sign", "scale": "l1"}}), "set compression.up: { kind: sign, scale: l2 }"),
])
def test_a_copy_stops_where_it_would_be_another_algorithm(home, name, keys, remedy):
    code, output = call("run", "net.py", *write_all(home, {"other": experiment(name, **keys)}), cwd=home)
    assert code == 1 and remedy in output, output


def test_the_error_is_fed_back_once(runs):
    assert runs["twice"].hash == runs["EControl", "top_k"][0].hash


def test_the_guide_has_the_scaffold_of_the_example():
    guide = read_page_files("guides/python.md")["scaffold.py"]
    assert guide[guide.index("class Scaffold"):] in (ROOT / "examples/python/algorithms.py").read_text()


def test_the_training_loop_equals_fedspeed_under_compression(home):
    keys = dict(SETTINGS["top_k"], model={"kind": "Mlp", "hidden": 8, "cpu_backend": "python"})
    arms = {name: experiment("FedSpeed", algorithm=dict(name=name, rho=0.05), **keys) for name in ("FedSpeedLoop", "fedspeed")}
    assert measure_distance(*run_all(home, "fedspeed.py", arms).values()) < 1e-5


def test_a_division_by_zero_is_blamed_neither_on_the_last_step_nor_on_clipping(home):
    code, output = call("run", "net.py", *write_all(home, {"nan": experiment("DFedSAM", algorithm={"name": "Dividing"})}), cwd=home)
    assert code == 3 and "client 0, round 1 is not finite. Check the arithmetic of Dividing" in output and "clip_norm" not in output, output


@pytest.mark.parametrize("name", ["fedavg", "fedau", "fedspeed", "dfedsam", "onebit_adam", "econtrol"])
def test_the_created_experiments_agree(starling, name):
    code, output = starling("new", "algorithm", "mine.py", "--from", name)
    assert code == 0 and "starling run mine.py mine-baseline.yaml mine.yaml --seeds 5" in output, output
    code, output = starling("run", "mine.py", "mine-baseline.yaml", "mine.yaml", "--set", "rounds=22", "--json")
    assert code == 0, output
    events = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    built_in, copy = [event["test_loss"] for event in events if event["event"] == "round" and event["round"] == 22]
    assert copy == pytest.approx(built_in, rel=1e-3)


@pytest.mark.parametrize("file, name, message", [
    ("mine.py", "fedavg", "mine-baseline.yaml: the file already exists"), ("other.py", "scaffold", "allowed: fedavg, fedau"),
    ("other.cs", "fedavg", "use the name other.py"), ("torch.py", "fedavg", "choose another name"), ("fedau.py", "fedau", "already exists"),
])
def test_a_rejected_command_writes_nothing(starling, folder, file, name, message):
    (folder / "digits.yaml").rename("mine-baseline.yaml")
    code, output = starling("new", "algorithm", file, "--from", name)
    assert code == 2 and message in output, output
    assert [path.name for path in folder.iterdir()] == ["mine-baseline.yaml"]


def test_an_option_with_the_name_of_a_flag_stays_an_option():
    class Earlier(Algorithm):
        device_tensors: bool = True
        feeds_error_back: float

    described = describe_algorithm("Earlier", Earlier)
    assert described["options"] == [("device_tensors", "Boolean", True, False), ("feeds_error_back", "Number", None, True)]
    assert not described["signature"]["takes_device_tensors"] and not described["signature"]["feeds_error_back"]
    assert "write device_tensors = True" in described["notes"][0]
    assert repr(with_attributes(Earlier, {"feeds_error_back": 1}).feeds_error_back) == "1.0"
