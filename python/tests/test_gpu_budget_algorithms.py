"""What a Python algorithm with `device_tensors` transfers, and that its results stay the same. The second device stands in for the GPU."""

import json
import os
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import torch
from conftest import ROOT, call, run_all, write_all

import starling

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

PLUG_IN = """
import json
import os

import second_device
import starling
import torch
from core.dfedsam import DFedSAM
from core.econtrol import EControl
from core.fedau import FedAU
from core.fedavg import FedAvg
from core.fedspeed import FedSpeed
from core.onebit_adam import OneBitAdam
from torch import nn

# The number of run directories tells the experiments apart.
def log_gradient(rows=None):
    with open(f"{len(os.listdir('runs'))}.log", "a") as file:
        print(json.dumps(dict(second_device.counts, bytes=sum(second_device.transferred.values()))), file=file)

def log_backward(*args, backward=torch.Tensor.backward, **keys):
    log_gradient()
    return backward(*args, **keys)

if os.environ.get("CUDA_VISIBLE_DEVICES"):
    torch.Tensor.backward = log_backward
    second_device.watch_lanes(log_gradient)

class Net(nn.Sequential):
    def __init__(self):
        super().__init__(nn.Flatten(), nn.Linear(64, 512), nn.Tanh(), nn.Linear(512, 10), nn.BatchNorm1d(10, affine=False))

class Work(starling.Task):
    def model(self):
        return Net()

    def data(self, train, client):
        torch.manual_seed(2 * client + train)
        return torch.utils.data.TensorDataset(torch.randn(12, 64), torch.arange(12) % 10)

class Inherited(starling.Algorithm):
    device_tensors = True

class FedProx(Inherited):
    def client(self, f, x):
        y = x.clone()
        for batch in f.batches():
            y -= f.rate * (f.gradient(y, batch) + 0.1 * (y - x))
        return dict(dx=y - x)

class Loop(Inherited):
    def client(self, f, x):
        model = f.model(x)
        optimizer = torch.optim.SGD(model.parameters(), f.rate, foreach=False)
        for batch in f.batches():
            optimizer.zero_grad()
            nn.functional.cross_entropy(model(batch.inputs), batch.labels.long()).backward()
            optimizer.step()
            dx = f.vector() - x
        return dict(dx=dx)

    def server(self, t, x, *, dx):
        t.model(x)
        return dict(x=t.vector() + dx)

class Everything(Inherited):
    def init(self, x, layout, *, clients):
        return dict(held=x.repeat(clients, 1), visits=0)

    def message(self, t, client, x, held):
        return dict(start=(x + held[client]) / 2)

    def client(self, f, x, start, *, own, visits):
        drift = (own - x) * f.label_counts[:1] / f.samples
        start *= 1 - 0.01 * f.loss(x)
        x -= f.train(start, mu=0.5, drift=drift)
        dx = f.pack(-x / (visits + 1))
        return dict(dx=dx, own=(start + dx).cpu().numpy(), visits=int(visits) + 1)

    def server(self, t, x, held, *, dx: starling.Each):
        held += dx
        return dict(x=x + dx.mean(0), held=held)

    def personal(self, f, x, *, own):
        return f.train((x + own) / 2)

class Weighted(DFedSAM):
    def mix(self, f, x, *, z: starling.Each):
        return dict(x=f.weights @ z)

# histc has no deterministic kernel, so the strict mode repeats this call.
class Repeated(Inherited):
    def client(self, f, x):
        x -= f.train(x)
        dx = f.pack(-x)
        next(f.batches()).inputs.histc()
        return dict(dx=dx)

class Stray(Inherited):
    def server(self, t, x, *, dx):
        return dict(x=(x + dx + torch.zeros(len(x))).numpy())

class Dying(FedSpeed):
    def server(self, t, x, mean_dual, *, update):
        if t.round == 3 and not os.path.exists("died"):
            open("died", "w").close()
            os.kill(os.getpid(), 9)
        return super().server(t, x, mean_dual, update=update)
"""
CLIENTS = 4
ROUNDS = 5
VECTOR = 4 * 38410
BATCH_BYTES = 4 * (64 * 4 + 8)
RING = dict(topology={"kind": "ring"})
FEEDBACK = dict(compression={"up": {"kind": "top_k", "fraction": 0.1, "error_feedback": True}})
MOMENTUM = dict(local={"momentum": 0.9})
KEYS = {
    "FedAU": MOMENTUM, "DFedSAM": RING, "Weighted": RING, "Repeated": {**MOMENTUM, **FEEDBACK}, "EControl": dict(FEEDBACK, local={"steps": 1}),
    "OneBitAdam": dict(options=dict(warmup_rounds=1, epsilon=0.1), local={"steps": 1}, compression={"up": {"kind": "sign", "scale": "l2"}}),
    "Everything": dict(**MOMENTUM, **FEEDBACK, evaluation={"personalised": True, "client_test_fraction": 0.25, "every": ROUNDS}),
}
MODELS = {
    "mlp": dict(kind="mlp", hidden=[512]), "module": dict(kind="Net", cpu_backend="python"), "task": dict(kind="Work", cpu_backend="python"),
    "parts": dict(kind="mlp", hidden=[512], parts={"personal": 1}), "moduleparts": dict(kind="Net", cpu_backend="python", parts={"personal": "3.*"}),
    "resnet": dict(kind="resnet18"),
}
STEPPING = [(model, name) for model in ("mlp", "module", "task") for name in ("FedProx", "FedSpeed", "DFedSAM", "FedAU")]
COMPRESSING = [(model, name) for model in ("mlp", "module", "task") for name in ("EControl", "OneBitAdam")]
FURTHER = [("mlp", "Inherited"), ("module", "FedAvg"), ("module", "Loop"), ("parts", "FedProx"), ("resnet", "FedProx")]
COMPARED = [
    *STEPPING, *COMPRESSING, *FURTHER, ("moduleparts", "FedProx"), ("mlp", "Everything"), ("module", "Everything"), ("mlp", "Weighted"),
    ("module", "Repeated"),
]


def experiment(model, name, **keys):
    keys = {**KEYS.get(name.removeprefix("Host"), {}), **keys}
    data = dict(source="Work") if model == "task" else dict(source="digits", train_samples=48, test_fraction=0.01)
    if model == "resnet":
        keys.update(rounds=1, data=dict(data, clients=1, train_samples=12))
    return {
        "rounds": ROUNDS, "device": "cuda", "model": MODELS[model], "data": dict(data, clients=CLIENTS), "participation": {"kind": "full"},
        "algorithm": dict(name=name, **keys.pop("options", {})), "evaluation": {"every": 0}, "output": {"checkpoint_seconds": 3600},
        "local": {"steps": 3, "batch_size": 4, "learning_rate": 0.01, **keys.pop("local", {})}, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("tensors")
    names = sorted({"Stray", *(name for _, name in COMPARED)})
    (folder / "net.py").write_text(PLUG_IN + "".join(f"\nclass Host{name}({name}):\n    device_tensors = False\n" for name in names))
    (folder / "runs").mkdir()
    shutil.copy(Path(__file__).with_name("second_device.py"), folder)
    shutil.copytree(ROOT / "examples/python/core", folder / "core")
    return folder


@pytest.fixture(scope="module")
def runs(home):
    experiments = {f"{model}-{prefix}{name}": experiment(model, prefix + name) for model, name in COMPARED for prefix in ("", "Host")}
    for name in "FedSpeed", "HostFedSpeed":
        experiments[f"cpu-{name}"] = experiment("module", name, device="cpu")
    experiments["two"] = experiment("module", "FedSpeed", device="cuda:0,cuda:1")
    experiments["numpy"] = experiment("mlp", "HostStray")
    experiments["spilling"] = experiment("task", "FedSpeed", max_memory="1MB", rounds=2, data=dict(source="Work", clients=12))
    experiments["not-spilling"] = experiment("task", "FedSpeed", rounds=2, data=dict(source="Work", clients=12))
    experiments["long"] = experiment("mlp", "Everything", rounds=12)
    shutil.rmtree(home / "runs")
    (home / "runs").mkdir()
    runs = run_all(home, "net.py", experiments)
    for number, (name, run) in enumerate(runs.items(), 1):
        if experiments[name]["device"] == "cuda":
            passes = 2 if name.endswith(("FedSpeed", "DFedSAM")) else 1
            run.steps = [json.loads(line) for line in (home / f"{number}.log").read_text().splitlines()[::passes]]
    return runs


def count_step(run, counter):
    """The increase of a counter from the second step of a client to its third."""
    return run.steps[2].get(counter, 0) - run.steps[1].get(counter, 0)


@pytest.mark.parametrize("model, name", STEPPING + FURTHER)
def test_a_step_uploads_only_its_batch_and_never_waits(runs, model, name):
    run = runs[f"{model}-{name}"]
    assert count_step(run, "operations") > 0
    assert (count_step(run, "downloads"), count_step(run, "scalar_reads")) == (0, 0)
    assert count_step(run, "bytes") <= 2 * BATCH_BYTES


@pytest.mark.parametrize("model, name", STEPPING)
def test_without_the_attribute_a_gradient_moves_two_vectors(runs, model, name):
    assert count_step(runs[f"{model}-Host{name}"], "bytes") // VECTOR == (4 if name in ("FedSpeed", "DFedSAM") else 2)


def test_a_module_with_parts_moves_only_its_buffers(runs):
    run = runs["moduleparts-FedProx"]
    assert count_step(run, "downloads") + count_step(run, "scalar_reads") <= 2
    assert count_step(run, "bytes") <= 2 * BATCH_BYTES


# Some rounds also check for hidden state or write interim results.
@pytest.mark.parametrize("model, name", STEPPING + COMPRESSING)
def test_a_round_moves_no_vector(runs, model, name):
    steps = CLIENTS * (1 if (model, name) in COMPRESSING else 3)
    totals = [step["bytes"] for step in runs[f"{model}-{name}"].steps[2 * steps:ROUNDS * steps:steps]]
    moved = min(after - before for before, after in zip(totals, totals[1:]))
    assert 0 < moved / CLIENTS / VECTOR < 0.1


def test_round_trips_of_a_gradient(runs):
    assert [count_step(runs[f"{model}-FedProx"], "round_trips") for model in ("mlp", "module", "task")] == [2, 0, 0]


@pytest.mark.parametrize("model, name", COMPARED)
def test_the_attribute_does_not_change_the_result(runs, model, name):
    on_gpu, on_host = runs[f"{model}-{name}"], runs[f"{model}-Host{name}"]
    assert on_gpu["test_loss"][-1] == pytest.approx(on_host["test_loss"][-1], abs=1e-5)
    if name == "Everything":
        assert on_gpu["personal_accuracy"][-1] == on_host["personal_accuracy"][-1] > 0
    if name == "Repeated":
        assert "histc" in json.dumps(on_gpu.manifest)


def test_it_has_no_effect_on_the_cpu_or_with_two_gpus(runs):
    assert runs["cpu-FedSpeed"].hash == runs["cpu-HostFedSpeed"].hash == runs["two"].hash


def test_a_class_without_it_still_gets_host_tensors(runs):
    assert runs["numpy"].hash == runs["mlp-HostInherited"].hash


def test_device_memory_does_not_grow_with_the_rounds(runs):
    live = [step["live_bytes"] for step in runs["long"].steps]
    assert max(live[len(live) // 2:]) <= max(live[:len(live) // 2]) + VECTOR


def test_a_run_that_spills_or_resumes_has_the_plain_hash(home, runs):
    code, output = call("run", "net.py", *write_all(home, {"dying": experiment("task", "Dying", output={"checkpoint_seconds": 0})}), cwd=home)
    assert code == 1 and "exit code 137" in output, output
    (directory,) = (home / "runs/dying").glob("2*")
    code, output = call("resume", "net.py", directory, cwd=home)
    assert code == 0, output
    assert starling.load(directory).hash == runs["task-FedSpeed"].hash
    assert runs["spilling"].hash == runs["not-spilling"].hash


@pytest.mark.parametrize("name, parts", [
    ("Stray", ["net.py:", "torch.zeros(len(x))", "device=x.device"]), ("Loop", ["computed by the engine: use f.gradient"]),
])
def test_an_error_names_the_line_and_the_remedy(home, name, parts):
    code, output = call("run", "net.py", *write_all(home, {"error": experiment("mlp", name)}), cwd=home)
    assert code == 1 and all(part in output for part in parts), output


def test_a_server_runs_three_at_once_and_a_client_joins_on_its_cpu(home, runs):
    line = [*shlex.split(os.environ["STARLING"]), "serve", "net.py", "--data", "served", "--device", "cuda", "--log-level", "error"]
    environment = {**os.environ, "STARLING_PYTHON": sys.executable}
    names = ["mlp-EControl", "module-DFedSAM", "task-FedSpeed"]
    write_all(home, {"hybrid": experiment("task", "FedSpeed", data=dict(source="Work", clients=CLIENTS - 1, external_clients=1))})
    with subprocess.Popen([*line, "--urls", "http://127.0.0.1:0,http://127.0.0.1:0"], cwd=home, env=environment, stdout=subprocess.PIPE) as server:
        try:
            address = ["--server", server.stdout.readline().decode().split()[1]]

            def submit(name):
                code, output = call("run", "net.py", f"{name}.yaml", *address, "--quiet", cwd=home)
                assert code == 0, output
                return starling.load(home / output.split()[-1])

            with ThreadPoolExecutor() as pool:
                served = list(pool.map(submit, names))
                joined = pool.submit(call, "join", "net.py", *address, "--client-id", CLIENTS - 1, "--state", "state", cwd=home)
                hybrid = submit("hybrid")
        finally:
            server.terminate()
    assert [run.hash for run in served] == [runs[name].hash for name in names]
    assert joined.result()[0] == 0, joined.result()[1]
    for key, values in runs["task-FedSpeed"].parameters.items():
        assert hybrid.parameters[key] == pytest.approx(values, abs=1e-5)
