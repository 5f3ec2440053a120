"""A starling.Client trains on NumPy arrays, simulated and as an external client, without PyTorch."""

import importlib
import runpy
import sys
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest
from conftest import ROOT, call, run_all, write_all
from test_clients import serve  # noqa: F401

import starling

CLIENTS = """
import sys

import numpy as np
import starling

def samples(count, seed):
    x = np.random.default_rng(seed).normal(size=(count, 3))
    return list(zip(x, x @ [1.0, -2.0, 0.5] + 1))

class Line(starling.Client):
    steps: int = 3

    def data(self, train, client):
        return samples(10 + 20 * client if train else 200, 2 * client + train)

    def parameters(self):
        return [np.zeros((3, 1)), np.zeros((), np.float32)]

    def fit(self, parameters, samples, config):
        (w, b), (x, y) = parameters, map(np.array, zip(*samples))
        assert (w.dtype, b.dtype, b.shape) == (np.float64, np.float32, ()) and 0 <= config["seed"] < 2 ** 32
        for _ in range(self.steps):
            error = x @ w[:, 0] + b - y
            w, b = w - config["rate"] * (x.T @ error)[:, None] / len(y), b - config["rate"] * error.mean()
        return [w, b], len(y), {}

    def evaluate(self, parameters, samples, config):
        x, y = map(np.array, zip(*samples))
        error = np.abs(x @ parameters[0][:, 0] + parameters[1] - y)
        imported = [name for name in sys.modules if name == "tor" + "ch"]
        return np.mean(error ** 2), len(y), {"accuracy": np.mean(error < 1), "median": np.median(error), "imported": len(imported)}

class Noisy(Line):
    def fit(self, parameters, samples, config):
        w, b = super().fit(parameters, samples, config)[0]
        return [w + np.random.normal(0, 0.01), b + config["seed"] / 2 ** 40], len(samples), {}

class Counting(Line):
    def fit(self, parameters, samples, config):
        return [parameters[0] + config["rate"], np.float32(10 * config["round"] + config["client"])], len(samples), {}

class Integers(Line):
    def parameters(self):
        return [np.zeros(3), np.zeros(1, int)]

class Miscounting(Line):
    def fit(self, parameters, samples, config):
        return parameters, 1, {}

class Reshaping(Line):
    def fit(self, parameters, samples, config):
        return [parameters[0].T, parameters[1]], len(samples), {}

class Unfinished(starling.Client):
    data, parameters, fit = Line.data, Line.parameters, Line.fit

class Flower:
    def get_parameters(self, config): ...
    def fit(self, parameters, config): ...
"""
LATE = """
class Late(Line):
    def fit(self, parameters, samples, config):
        return [parameters[0] + np.random.rand(), parameters[1] + __import__("tor" + "ch").rand(()).item()], len(samples), {}
"""
UNIFORM = {"name": "fedavg", "weighting": "uniform"}
ALGORITHMS = {
    **{name: {} for name in ("fedavgm", "fedadam", "fedyogi", "fedadagrad", "fedau", "mifa", "fedvarp")},
    "fedopt": {"optimizer": {"kind": "sgd"}}, "dp_fedavg": {"clip": 1, "noise_multiplier": 0.01, "delta": 0.001}, "noloco": {},
}


def experiment(kind="Line", rate=0.1, **keys):
    return {
        "rounds": 3, "data": {"source": kind, "clients": 2}, "model": {"kind": kind}, "participation": {"kind": "full"},
        "local": {"learning_rate": rate}, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("clients")
    (folder / "clients.py").write_text(CLIENTS)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    return run_all(home, "clients.py", {
        "fedavg": experiment(),
        "counting": experiment("Counting", local={"learning_rate": 0.5, "learning_rate_decay": 0.5}),
        "dfedavg": experiment(algorithm={"name": "dfedavg"}, topology={"kind": "complete"}),
        "uniform": experiment(algorithm=UNIFORM),
        "no-local": experiment("Counting", local=None),
        "noisy": experiment("Noisy"),
        "two-workers": experiment("Noisy", parallelism=2),
        "compressed": experiment(compression={"up": {"kind": "top_k", "fraction": 0.5}}, aggregation={"kind": "centred_clipping", "radius": 1}),
        **{
            name: experiment(algorithm={"name": name, **options}, **({"topology": {"kind": "pairs"}} if name == "noloco" else {}))
            for name, options in ALGORITHMS.items()
        },
    })


def test_fedavg_matches_a_plain_loop(home, runs):
    client = runpy.run_path(str(home / "clients.py"))["Line"]()
    x, run = client.parameters(), runs["fedavg"]
    for _ in range(3):
        first, second = (client.fit(x, client.data(True, i), {"rate": 0.1, "seed": 0})[0] for i in range(2))
        x = [((10 * a + 30 * b) / 40).astype(like.dtype) for a, b, like in zip(first, second, x)]
    for found, expected in zip(run.parameters.values(), x):
        assert found.shape == expected.shape and found == pytest.approx(expected, abs=1e-6)
    loss, _, metrics = client.evaluate(x, client.data(False, 0) + client.data(False, 1), {})
    assert [run[f"test_{name}"][-1] for name in ("loss", "accuracy", "median")] == pytest.approx([loss, metrics["accuracy"], metrics["median"]])
    losses = [client.evaluate(x, client.data(True, i), {})[0] for i in range(2)]
    assert run["train_loss"][-1] == pytest.approx(np.average(losses, weights=[10, 30]))
    assert run["test_imported"][-1] == 0


def test_dfedavg_on_a_complete_graph_is_fedavg(runs):
    for name, expected in runs["uniform"].parameters.items():
        assert runs["dfedavg"].parameters[name] == pytest.approx(expected, abs=1e-6)


def test_config_has_the_round_the_client_and_the_rate(runs):
    assert [array.ravel()[0] for array in runs["counting"].parameters.values()] == [0.875, 30.75]
    assert runs["no-local"].parameters["arr_0"][0, 0] == 3


@pytest.mark.parametrize("name", [*ALGORITHMS, "compressed"])
def test_an_algorithm_without_gradients_trains(runs, name):
    assert runs[name]["test_loss"][-1] < runs[name]["test_loss"][0]


def test_random_training_has_one_hash_on_two_workers_when_verified_and_with_external_clients(home, runs, serve, monkeypatch):  # noqa: F811
    assert runs["two-workers"].hash == runs["noisy"].hash != runs["fedavg"].hash
    assert call("verify", "clients.py", runs["noisy"].path, cwd=home)[0] == 0
    monkeypatch.syspath_prepend(str(home))
    sys.modules.pop("clients", None)
    server, kind = serve(str(home / "clients.py")), importlib.import_module("clients").Noisy
    (hybrid,) = write_all(home, {"hybrid": experiment("Noisy", data={"source": "Noisy", "clients": 1, "external_clients": 1})})
    with ThreadPoolExecutor() as pool:
        joined = pool.submit(starling.join, server, kind, client=1, state="state")
        code, output = call("run", "clients.py", hybrid, "--server", server, "--quiet", cwd=home)
    assert code == 0 and joined.result() == runs["noisy"].hash, output


def test_what_needs_gradients_or_cannot_be_averaged_is_rejected(home):
    rejected = {
        "scaffold needs gradients, but Line is a starling.Client, which trains with its own fit; use one of fedavg, fedavgm":
            experiment(algorithm={"name": "scaffold"}),
        "local.steps: Line is a starling.Client": experiment(local={"steps": 2}),
        "local.epochs: Line is a starling.Client": experiment(local={"epochs": 1}),
        "local.batch_size: Line is a starling.Client": experiment(local={"batch_size": 4}),
        "model.parts: this needs gradients": experiment(model={"kind": "Line", "parts": {"personal": "arr_1"}}),
        "Integers.parameters: array 1 holds int64 values": experiment("Integers"),
        "Unfinished must define evaluate": experiment("Unfinished"),
        "Flower must derive from starling.Client": experiment("Flower"),
    }
    code, output = call("run", "clients.py", *write_all(home, {f"bad{i}": keys for i, keys in enumerate(rejected.values())}), cwd=home)
    assert code == 2
    assert [message for message in rejected if message not in " ".join(output.split())] == [], output


@pytest.mark.parametrize(("kind", "message"), [("Miscounting", "returned the count 1 for"), ("Reshaping", "shapes [(1, 3), ()]")])
def test_a_wrong_result_of_fit_ends_the_run(home, kind, message):
    code, output = call("run", "clients.py", *write_all(home, {"wrong": experiment(kind)}), cwd=home)
    assert code != 0 and message in " ".join(output.split()), output


def test_a_client_that_imports_pytorch_late_is_seeded_and_passes_the_checks(home):
    (home / "late.py").write_text(CLIENTS + LATE)
    first, second = run_all(home, "late.py", {name: experiment("Late") for name in ("first", "second")}).values()
    assert first.hash == second.hash and first.parameters["arr_1"] != 0
    code, output = call("check", "clients.py", *write_all(home, {"checked": experiment("Noisy")}), cwd=home)
    assert code == 0, output


def test_the_example_trains(folder, monkeypatch):
    pytest.importorskip("sklearn")
    monkeypatch.syspath_prepend(str(ROOT / "examples" / "tasks"))
    run = starling.run(importlib.import_module("scikit").EXPERIMENT, rounds=3)
    assert run["test_accuracy"][-1] > 0.9 and run["test_auc"][-1] > 0.98
