"""Algorithms in Python beside those of the engine."""

import importlib
import os
import shlex
import signal
import subprocess
import sys
import time
from pathlib import Path

import numpy as np
import pytest

import starling as package

EXAMPLES = Path(__file__).parents[2] / "examples" / "python"
LINEAR = {"kind": "linear", "init": "zeros"}
OPTIONS = {"FedAvg": {"weighting": "uniform"}, "Scaffold": {}, "FedSpeed": {"lambda": 10, "rho": 0.1}, "FedProx": {"mu": 0.1}}

NAN = """
import starling

class Nan(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=float("nan") * x)
"""

# In the third round, a client is at work until there is a file.
SLOW = """
import time
from pathlib import Path
import starling

class Slow(starling.Algorithm):
    def client(self, f, x, *, h):
        if f.round == 3 and not Path("awake").exists():
            Path("asleep").touch()
            time.sleep(100)
        return dict(dx=h + f.client, h=h + 1)
"""


@pytest.fixture
def algorithms(folder):
    (folder / "algorithms.py").write_text((EXAMPLES / "algorithms.py").read_text())
    sys.modules.pop("algorithms", None)
    importlib.invalidate_caches()
    return importlib.import_module("algorithms")


@pytest.mark.parametrize("name", ["FedAvg", "Scaffold", "FedSpeed", "FedProx"])
def test_the_loss_is_that_of_the_built_in_algorithm(algorithms, name):
    own = package.run("digits.yaml", model=LINEAR, algorithm={"name": getattr(algorithms, name)})
    built_in = package.run("digits.yaml", model=LINEAR, algorithm={"name": name.lower(), **OPTIONS[name]})
    assert np.allclose(own["train_loss"], built_in["train_loss"], rtol=1e-5)
    assert np.array_equal(own["bytes_up"], built_in["bytes_up"]) and np.array_equal(own["bytes_down"], built_in["bytes_down"])


def test_a_secure_sum_of_two_vectors_has_the_loss_of_a_plain_one(algorithms):
    plain = package.run("digits.yaml", model=LINEAR, algorithm={"name": algorithms.Scaffold})
    secure = package.run("digits.yaml", model=LINEAR, algorithm={"name": algorithms.Scaffold}, secure_aggregation={"range": 8})
    assert np.allclose(secure["train_loss"], plain["train_loss"], rtol=1e-4) and not secure["cut"].any()


def test_a_training_loop_of_another_project_has_the_curve_of_the_built_in_algorithm(folder):
    (folder / "loop.py").write_text((EXAMPLES / "fedspeed.py").read_text())
    sys.modules.pop("loop", None)
    importlib.invalidate_caches()
    loop = importlib.import_module("loop")
    own, built_in = (
        package.run(EXAMPLES.parent / "fedspeed.yaml", rounds=5, model={"kind": loop.Mlp}, algorithm=algorithm)
        for algorithm in ({"name": loop.FedSpeedLoop}, {"name": "fedspeed", "lambda": 10, "rho": 0.05})
    )
    assert np.allclose(own["train_loss"], built_in["train_loss"], rtol=1e-4)
    assert np.array_equal(own["test_accuracy"], built_in["test_accuracy"])
    assert own["test_accuracy"][-1] > 0.5 and np.array_equal(own["bytes_up"], built_in["bytes_up"])


def test_with_a_module_of_the_file_it_is_the_same(algorithms):
    """Once the engine computes the gradients, and once the process that has the module."""
    model = {"kind": algorithms.Linear}
    own = package.run("digits.yaml", model=model, algorithm={"name": algorithms.FedAvg})
    built_in = package.run("digits.yaml", model=model, algorithm={"name": "fedavg", "weighting": "uniform"})
    assert np.allclose(own["train_loss"], built_in["train_loss"], rtol=1e-5)


def test_a_training_loop_of_pytorch_learns(algorithms):
    local = {"epochs": 1, "batch_size": 16, "learning_rate": 0.01}
    run = package.run("digits.yaml", rounds=10, model={"kind": algorithms.Linear}, algorithm={"name": algorithms.Adam}, local=local)
    assert run["test_accuracy"][-1] > 0.7


def test_workers_and_compression_change_no_bit(algorithms):
    compression = {"up": {"kind": "top_k", "fraction": 0.1, "error_feedback": True}}
    one, three = (
        package.run("digits.yaml", parallelism=n, model={"kind": algorithms.Linear}, algorithm={"name": algorithms.Scaffold}, compression=compression)
        for n in (1, 3)
    )
    assert one.hash == three.hash


def test_the_examples_depend_on_no_chance(algorithms, starling):
    code, text = starling("check", "algorithms.py", "--set", "model.kind=Linear", "--set", "local.steps=2")
    assert (code, text.count("passed")) == (0, 25), text


@pytest.mark.parametrize(
    ("change", "code", "message"),
    [
        (("dc=new - ci, ci=new", "dc=new - ci"), 1, "Scaffold.client must return dict(dx=…, dc=…, ci=…)"),
        (("dx=y - x, dc", "dx=(y - x)[:5], dc"), 1, "Scaffold.client: 'dx' has shape (5,), not (650,)"),
        (("(self, t, x, c, *, dx, dc)", "(self, t, x, *, dx, dc)"), 2, "Scaffold.client takes c from the server, but the server state is only x;"),
    ],
)
def test_a_wrong_result_is_named(folder, algorithms, starling, change, code, message):
    text = (folder / "algorithms.py").read_text()
    assert change[0] in text
    (folder / "algorithms.py").write_text(text.replace(*change))
    found, output = starling("run", "algorithms.py", "digits.yaml", "--set", "model={ kind: linear }", "--set", "algorithm={ name: Scaffold }")
    assert (found, message in output) == (code, True), output


@pytest.mark.parametrize(
    ("sets", "messages"),
    [
        (["local.clip_norm=0.5"], ["local.clip_norm: FedAvg has its own update rule, which does not use this key; remove it"]),
        (
            [
                "local.momentum=0.5", "local.weight_decay=0.5", "local.optimizer={ kind: adam }", "local.privacy={ kind: dp_sgd, clip: 1 }",
                "topology.kind=ring",
            ],
            [
                "local.momentum: FedAvg has its own update rule, which does not use this key; remove it",
                "local.weight_decay: FedAvg has its own update rule, which does not use this key; remove it",
                "local.optimizer: FedAvg supports only plain SGD", "local.privacy: FedAvg uses the data in ways that",
                "topology: FedAvg uses a server, not a topology",
            ],
        ),
    ],
)
def test_what_a_client_would_not_follow_is_refused(algorithms, starling, sets, messages):
    options = [f"--set={key}" for key in ["model={ kind: linear }", "algorithm={ name: FedAvg }", *sets]]
    code, output = starling("run", "algorithms.py", "digits.yaml", *options)
    assert code == 2 and all(message in output for message in messages), output


def test_an_algorithm_that_diverges_names_client_and_round(folder, starling):
    (folder / "nan.py").write_text(NAN)
    code, output = starling("run", "nan.py", "digits.yaml", "--set", "model.kind=linear", "--set", "algorithm.name=Nan")
    assert code == 3 and "the message of client" in output and "round 1" in output, output


def test_an_interrupted_run_ends_at_once_and_goes_on_with_the_same_vectors(folder, starling):
    (folder / "slow.py").write_text(SLOW)
    arguments = ["run", "slow.py", "digits.yaml", "--set", "model.kind=linear", "--set", "algorithm.name=Slow", "--quiet"]
    line = [*shlex.split(os.environ["STARLING"]), *arguments, "--out", "interrupted"]
    process = subprocess.Popen(
        line, env={**os.environ, "STARLING_PYTHON": sys.executable}, start_new_session=True,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),        # a shell's background jobs inherit that it is ignored
    )
    while not Path("asleep").exists():
        assert process.poll() is None, "The run ended before round 3."
        time.sleep(0.01)
    os.killpg(process.pid, signal.SIGINT)       # as Ctrl-C does, to the workers, too
    assert process.wait(timeout=60) == 130
    Path("awake").touch()
    directory = next(folder.glob("interrupted/*/*"))
    (folder / "slow.py").write_text(SLOW.replace("h=h", "g=g").replace("*, h", "*, g"))
    code, output = starling("resume", "slow.py", directory)
    message = "the checkpoint stores x on the server and h with clients, but slow.py now has x on the server and g with clients;"
    assert code == 2 and message in output, output
    (folder / "slow.py").write_text(SLOW + "# Another file.")
    assert starling("resume", "slow.py", directory)[0] == 0
    code, output = starling(*arguments)
    assert package.load(directory).hash == package.load(output.strip()).hash


def test_a_new_algorithm_runs_as_it_says(folder, starling):
    code, text = starling("new", "algorithm", "fed_mine.py")
    assert code == 0, text
    assert (folder / "fed_mine.yaml").read_text().startswith("# starling run fed_mine.py fed_mine.yaml")
    code, text = starling(*text.strip().split("Run them with: starling ")[1].split(), "--set", "rounds=2")
    assert code == 0, text
