"""Algorithms in Python beside those of the engine."""

import os
import re
import shlex
import signal
import subprocess
import time
from pathlib import Path

import numpy as np
import pytest
from conftest import ORDINARY_WORKERS, run_all, write_all

import starling as package

EXAMPLES = Path(__file__).parents[2] / "examples" / "python"
LINEAR = {"kind": "linear", "init": "zeros"}
OPTIONS = {"FedAvg": {}, "Scaffold": {}, "FedSpeed": {"lambda": 10, "rho": 0.1}, "FedProx": {"mu": 0.1}}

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


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    folder = tmp_path_factory.mktemp("algorithms")
    module, compression = {"kind": "Linear"}, {"up": {"kind": "top_k", "fraction": 0.1, "error_feedback": True}}
    return run_all(folder, EXAMPLES / "algorithms.py", {
        **{f"own-{name}": {"model": LINEAR, "algorithm": {"name": name}} for name in OPTIONS},
        **{f"built-in-{name}": {"model": LINEAR, "algorithm": {"name": name.lower(), **OPTIONS[name]}} for name in OPTIONS},
        "secure": {"model": LINEAR, "algorithm": {"name": "Scaffold"}, "secure_aggregation": {"range": 8}},
        "module-own": {"model": module, "algorithm": {"name": "FedAvg"}},
        "module-built-in": {"model": module, "algorithm": {"name": "fedavg"}},
        "adam": {"rounds": 10, "model": module, "algorithm": {"name": "Adam"}, "local": {"epochs": 1, "batch_size": 16, "learning_rate": 0.01}},
        **{f"workers-{n}": {"parallelism": n, "model": module, "algorithm": {"name": "Scaffold"}, "compression": compression} for n in (1, 3)},
    })


@pytest.mark.parametrize("name", OPTIONS)
def test_the_loss_is_that_of_the_built_in_algorithm(runs, name):
    own, built_in = runs[f"own-{name}"], runs[f"built-in-{name}"]
    assert np.allclose(own["train_loss"], built_in["train_loss"], rtol=1e-5)
    assert np.array_equal(own["bytes_up"], built_in["bytes_up"]) and np.array_equal(own["bytes_down"], built_in["bytes_down"])


def test_a_class_keeps_a_name_that_was_built_in_later(folder, runs):
    text = (EXAMPLES / "algorithms.py").read_text()
    (folder / "mine.py").write_text(text + "\n\nclass heterofl(Scaffold):\n    pass\n")
    own = run_all(folder, folder / "mine.py", {"own": {"model": LINEAR, "algorithm": {"name": "heterofl"}}})["own"]
    assert np.array_equal(own["train_loss"], runs["own-Scaffold"]["train_loss"])


def test_a_secure_sum_of_two_vectors_has_the_loss_of_a_plain_one(runs):
    plain, secure = runs["own-Scaffold"], runs["secure"]
    assert np.allclose(secure["train_loss"], plain["train_loss"], rtol=1e-4) and not secure["cut"].any()


def test_a_training_loop_of_another_project_has_the_curve_of_the_built_in_algorithm(folder, starling):
    text = (EXAMPLES.parent / "fedspeed.yaml").read_text()
    for name, algorithm in ("own", "name: FedSpeedLoop"), ("built-in", "name: fedspeed, lambda: 10, rho: 0.05"):
        (folder / f"{name}.yaml").write_text(re.sub(r"(?m)^algorithm:.*(\n .*)*", f"algorithm: {{ {algorithm} }}", text))
    sets = ["--set=rounds=5", "--set=parallelism=1", "--set=model={ kind: Mlp }"]
    code, output = starling("run", EXAMPLES / "fedspeed.py", "own.yaml", "built-in.yaml", *sets, "--quiet")
    assert code == 0, output
    own, built_in = map(package.load, output.splitlines()[-2:])
    assert "FedSpeedLoop" in (own.path / "experiment.yaml").read_text()
    assert np.allclose(own["train_loss"], built_in["train_loss"], rtol=1e-4)
    assert np.array_equal(own["test_accuracy"], built_in["test_accuracy"])
    assert own["test_accuracy"][-1] > 0.5 and np.array_equal(own["bytes_up"], built_in["bytes_up"])


def test_with_a_module_of_the_file_it_is_the_same(runs):
    """Once the engine computes the gradients, and once the process that has the module."""
    assert np.allclose(runs["module-own"]["train_loss"], runs["module-built-in"]["train_loss"], rtol=1e-5)


def test_a_training_loop_of_pytorch_learns(runs):
    assert runs["adam"]["test_accuracy"][-1] > 0.7


def test_workers_and_compression_change_no_bit(runs):
    assert runs["workers-1"].hash == runs["workers-3"].hash


def test_the_examples_depend_on_no_chance(algorithms, starling):
    code, text = starling("check", "algorithms.py", "--set", "model.kind=Linear", "--set", "local.steps=2")
    assert (code, text.count("passed")) == (0, 25), text


WRONG = """
class Short(Scaffold):
    def client(self, f, x, c, *, ci):
        return dict(dx=x, dc=c)

class Narrow(Scaffold):
    def client(self, f, x, c, *, ci):
        return dict(dx=x[:5], dc=c, ci=ci)

class Stateless(Scaffold):
    def server(self, t, x, *, dx, dc):
        return dict(x=x)
"""


def test_a_wrong_result_is_named(folder, starling):
    (folder / "wrong.py").write_text((EXAMPLES / "algorithms.py").read_text() + WRONG)
    files = write_all(folder, {name: {"model": LINEAR, "algorithm": {"name": name}} for name in ("Short", "Narrow")})
    code, output = starling("run", "wrong.py", *files)
    assert code == 1 and "Short.client must return dict(dx=…, dc=…, ci=…)" in output, output
    assert "Narrow.client: 'dx' has shape (5,), not (650,)" in output, output


def test_what_a_client_would_not_follow_is_refused(folder, starling):
    (folder / "wrong.py").write_text((EXAMPLES / "algorithms.py").read_text() + WRONG)
    local = {"epochs": 1, "batch_size": 16, "learning_rate": 0.1}
    others = {"momentum": 0.5, "weight_decay": 0.5, "optimizer": {"kind": "adam"}, "privacy": {"kind": "dp_sgd", "clip": 1}}
    experiments = {
        "clip": {"local": {**local, "clip_norm": 0.5}},
        "others": {"local": {**local, **others}, "topology": {"kind": "ring"}},
        "stateless": {"algorithm": {"name": "Stateless"}},
    }
    files = write_all(folder, {name: {"model": LINEAR, "algorithm": {"name": "FedProx"}, **keys} for name, keys in experiments.items()})
    code, output = starling("run", "wrong.py", *files)
    messages = [
        "local.clip_norm: FedProx has its own update rule, which does not use this key; apply f.clip_norm, or remove it",
        "local.momentum: FedProx has its own update rule, which does not use this key; apply f.momentum, or remove it",
        "local.weight_decay: FedProx has its own update rule, which does not use this key; apply f.weight_decay, or remove it",
        "local.optimizer: this setting is not supported with FedProx",
        "local.privacy: this setting is not supported with FedProx",
        "topology: FedProx uses a server, but a topology",
        "algorithm.name: wrong.py:LINE: Stateless.client takes c from the server, but the server state is only x;",
    ]
    output = re.sub(r"wrong.py:\d+", "wrong.py:LINE", output)
    assert code == 2 and [message for message in messages if message not in output] == [], output


def test_an_algorithm_that_diverges_names_client_and_round(folder, starling):
    (folder / "nan.py").write_text(NAN)
    code, output = starling("run", "nan.py", "digits.yaml", "--set", "model.kind=linear", "--set", "algorithm.name=Nan")
    assert code == 3 and "the message of client" in output and "round 1" in output, output


def test_an_interrupted_run_ends_at_once_and_goes_on_with_the_same_vectors(folder, starling):
    (folder / "slow.py").write_text(SLOW)
    arguments = ["run", "slow.py", "digits.yaml", "--set", "model.kind=linear", "--set", "algorithm.name=Slow", "--quiet"]
    line = [*shlex.split(os.environ["STARLING"]), *arguments, "--out", "interrupted"]
    process = subprocess.Popen(
        line, env={**os.environ, **ORDINARY_WORKERS}, start_new_session=True,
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
    code, text = starling(*text.strip().split("Run them with: starling ")[1].split(), "--set", "rounds=2", "--set", "parallelism=1")
    assert code == 0, text
