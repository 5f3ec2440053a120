"""`local.partial_work` against loops in NumPy, on least squares with full batches."""

import json
import shutil
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest
from conftest import ROOT, call, run_all, write_all
from test_core_templates import experiment as create_pair, measure_distance
from test_served_code import Server

import starling

PLUG_IN = """
import starling
import torch
from core.dfedsam import DFedSAM
from core.fedau import FedAU
from core.fedspeed import FedSpeed

class Counting(starling.Algorithm):
    def client(self, f, x):
        y = f.train(x)
        f.log(**{f"k{f.client}": len(list(f.batches()))})
        return dict(dx=y - x)

    def server(self, t, x, *, dx):
        assert t.steps is None
        return dict(x=x + dx)

class Fitting(starling.Task):
    def model(self):
        return torch.nn.Linear(2, 2)

    def data(self, train):
        torch.manual_seed(0 if train else 1)
        return torch.utils.data.TensorDataset(torch.randn(24, 2), torch.arange(24) % 2)

    def fit(self, model, loader, step):
        step.log(**{f"k{step.client}": len(list(loader))})
"""
CLIENTS, SAMPLES, ROUNDS, RATE = 4, 6, 12, 0.05
RANDOM = np.random.default_rng(0)
X = RANDOM.normal(size=(CLIENTS, SAMPLES, 3)).astype(np.float32)
Y = RANDOM.normal(size=(CLIENTS, SAMPLES)).astype(np.float32)
CENTRES = np.array([0.5, -2.5, 4.5, 1.5])
LISTED = np.array([6, 1, 2, 4])
WORK = {"steps": 6, "partial_work": {"probability": 0.7}}
DEVICES = dict(devices={"kind": "constant", "per_sample": "1s"})
CORE = ["FedAU", "FedSpeed", "DFedSAM"]


def experiment(name, path="rows.npz", local={}, **keys):
    return {
        "seed": 3, "rounds": ROUNDS, "data": {"source": "federated-npz", "path": path}, "participation": {"kind": "full"},
        "model": {"kind": "linear", "loss": "half_squared_error", "init": "zeros"}, "algorithm": {"name": name},
        "local": {**WORK, "batch_size": "full", "learning_rate": RATE, **local}, **keys,
    }


def save_clients(path, inputs, targets):
    np.savez(path, **{f"client{i}_{name}": values[i] for i in range(CLIENTS) for name, values in dict(X=inputs, y=targets).items()})


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("work")
    (folder / "net.py").write_text(PLUG_IN)
    shutil.copytree(ROOT / "examples/python/core", folder / "core")
    save_clients(folder / "rows.npz", X, Y)
    save_clients(folder / "centres.npz", np.zeros((CLIENTS, 1, 1)), CENTRES[:, None])
    return folder


@pytest.fixture(scope="module")
def runs(home):
    listed = dict(path="centres.npz", rounds=150, local={"partial_work": {"per_client": LISTED.tolist()}})
    return run_all(home, "net.py", {
        **{name: experiment(name, **DEVICES) for name in ("Counting", "fedavg", "fedprox", "scaffold", "fedcm")},
        "fednova": experiment("fednova", local={"momentum": 0.5}),
        "dfedavg": experiment("dfedavg", topology={"kind": "complete"}, **DEVICES),
        "fit": experiment("fedavg", data={"source": "Fitting", "clients": CLIENTS}, model={"kind": "Fitting"}, local={"batch_size": 2}),
        "once": experiment("Counting", local={"partial_work": {"probability": 1, "min": 2, "redraw": False}}),
        "deadline": experiment("fedavg", schedule={"kind": "rounds", "deadline": "33s"}, **DEVICES),
        "buffered": experiment("fedcm", schedule={"kind": "buffered", "size": 2, "staleness": {"kind": "none"}}, **DEVICES),
        **{f"listed-{name}": experiment(name, **listed) for name in ("fedavg", "fednova")},
        **{f"{name}-copy": create_pair(name, local=WORK) for name in CORE},
        **{f"{name}-{threads}": create_pair(name, True, local=WORK, parallelism=threads) for name in CORE for threads in (1, 2)},
    })


def read_draws(run):
    return np.stack([run[f"k{client}"] for client in range(CLIENTS)], axis=1).astype(int)


@pytest.fixture(scope="module")
def draws(runs):
    return read_draws(runs["Counting"])


def flatten(run):
    return np.concatenate([values.ravel() for _, values in sorted(run.parameters.items(), reverse=True)])


def compute_update(x, client, steps, scale=1, drift=0, mu=0, momentum=0):
    inputs = np.c_[X[client], np.ones(SAMPLES)]
    y, velocity = x, 0
    for _ in range(steps):
        velocity = momentum * velocity + scale * inputs.T @ (inputs @ y - Y[client]) / SAMPLES + mu * (y - x) + drift
        y = y - RATE * velocity
    return y - x


@pytest.mark.parametrize("name", ["fedavg", "fedprox", "fednova", "scaffold", "fedcm", "dfedavg"])
def test_an_algorithm_follows_the_draws(runs, draws, name):
    x, controls, direction = np.zeros(4), np.zeros((CLIENTS, 4)), 0
    for steps in draws:
        updates = np.stack([compute_update(x, i, k, **{
            "fedprox": dict(mu=0.1), "fednova": dict(momentum=0.5), "scaffold": dict(drift=controls.mean(0) - controls[i]),
            "fedcm": dict(scale=0.1, drift=0.9 * direction),
        }.get(name, {})) for i, k in enumerate(steps)])
        gradients = -updates / (RATE * steps[:, None])
        controls += gradients - controls.mean(0)
        direction = gradients.mean(0)
        if name == "fednova":
            lengths = 2 * (steps - 1 + 0.5 ** steps)
            updates *= lengths.mean() / lengths[:, None]
        x = x + updates.mean(0)
    assert flatten(runs[name]) == pytest.approx(x, abs=2e-5)


def test_a_task_gets_the_same_draws_and_fixed_draws_repeat(runs, draws):
    assert set(draws.ravel()) == {1, 2, 3, 4, 5, 6}
    assert (read_draws(runs["fit"]) == draws).all()
    once = read_draws(runs["once"])
    assert (once == once[0]).all() and set(once[0]) <= {2, 3, 4, 5} and len(set(once[0])) > 1


def test_fedavg_and_fednova_converge_to_their_weighted_means(runs):
    weights = 1 - (1 - RATE) ** LISTED
    assert flatten(runs["listed-fedavg"])[-1] == pytest.approx(np.average(CENTRES, weights=weights), abs=1e-5)
    assert flatten(runs["listed-fednova"])[-1] == pytest.approx(np.average(CENTRES, weights=weights / LISTED), abs=1e-5)


@pytest.mark.parametrize("name", ["fedavg", "Counting", "dfedavg"])
def test_gradients_and_time_follow_the_draws(runs, draws, name):
    assert list(runs[name]["gradients"]) == list(SAMPLES * draws.sum(1))
    assert runs[name]["simulated_seconds"] == pytest.approx(SAMPLES * draws.max(1).cumsum())


def test_a_deadline_discards_the_clients_with_full_work(runs, draws):
    assert list(runs["deadline"]["gradients"]) == list(SAMPLES * (draws * (draws < 6)).sum(1))
    assert list(runs["deadline"]["wasted_gradients"]) == list(33 * (draws == 6).sum(1))


def test_a_stale_update_has_the_work_of_its_dispatch(runs, draws):
    run = runs["buffered"]
    events = run.events
    steps = draws[events["version"], events["client"]]
    assert (steps != draws[events["aggregation"], events["client"]]).any()
    assert list(events["trained_ns"] - events["dispatched_ns"]) == list(SAMPLES * steps * 10 ** 9)
    assert list(run["gradients"]) == list(np.bincount(events["aggregation"], SAMPLES * steps))
    models, directions = [np.zeros(4)], [0]
    for aggregation in range(ROUNDS):
        rows = events["aggregation"] == aggregation
        updates = np.stack([
            compute_update(models[version], client, k, scale=0.1, drift=0.9 * directions[version])
            for version, client, k in zip(events["version"][rows], events["client"][rows], steps[rows])])
        models.append(models[-1] + updates.mean(0))
        directions.append(-(updates / (RATE * steps[rows, None])).mean(0))
    assert flatten(run) == pytest.approx(models[-1], abs=2e-5)


@pytest.mark.parametrize("name", CORE)
def test_a_core_algorithm_has_one_hash_and_equals_its_template(runs, name):
    assert runs[f"{name}-1"].hash == runs[f"{name}-2"].hash
    assert measure_distance(runs[f"{name}-1"], runs[f"{name}-copy"]) < 1e-5


def test_a_resumed_run_has_the_same_hash_and_costs(home, runs):
    directory = home / call("run", "buffered.yaml", "--set", "rounds=5", "--quiet", cwd=home)[1].split()[-1]
    code, output = call("resume", directory, "--rounds", ROUNDS, cwd=home)
    resumed = starling.load(directory)
    assert (code, resumed.hash, list(resumed["gradients"])) == (0, runs["buffered"].hash, list(runs["buffered"]["gradients"])), output


def test_a_server_and_a_test_bed_have_the_local_hash(home, runs, monkeypatch):
    monkeypatch.chdir(home)
    write_all(home, {"bed": experiment("fedcm", federation={"test_bed": True})})
    server = Server()
    server.start()
    try:
        for name in [f"{name}-1" for name in CORE] + ["buffered"]:
            served = server.submit(f"{name}.yaml")
            assert server.finish(served)["final_hash"] == runs[name].hash
        bed = server.submit("bed.yaml")
        with ThreadPoolExecutor(CLIENTS) as pool:
            joined = list(pool.map(lambda i: call("join", *server.options, "--client-id", i, "--state", f"state{i}"), range(CLIENTS)))
        assert server.finish(bed)["final_hash"] == runs["fedcm"].hash, json.dumps(joined)
    finally:
        server.stop()
