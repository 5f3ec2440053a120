"""
Tasks and modules on a GPU, for which a second device of PyTorch stands in. It has the CPU's arithmetic, so results can be compared.
With STARLING_TEST_DEVICE=cuda or cuda:N, they run on that GPU instead.
"""

import json
import os
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import call, run_all, write_all

import starling
from starling._gpu import vector_operations

IS_REAL = os.environ.get("STARLING_TEST_DEVICE", "").startswith("cuda")
GPU = os.environ["STARLING_TEST_DEVICE"] if IS_REAL else "cuda"

if torch.__version__ < (2, 10) and not IS_REAL:
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

PLUG_IN = """
import os

import starling
import torch
from torch import nn

IS_REAL = os.environ.get("STARLING_TEST_DEVICE", "").startswith("cuda")
if not IS_REAL:
    import second_device

class Net(nn.Module):
    def __init__(self, hidden: int = 5):
        super().__init__()
        self.fc1, self.bn, self.fc2 = nn.Linear(64, hidden), nn.BatchNorm1d(hidden), nn.Linear(hidden, 10)

    def forward(self, x):
        if not hasattr(self, "shift"):
            self.shift = torch.ones(1).to(x.device)
        hidden = self.bn(self.fc1(x.flatten(1) - self.shift)).tanh()
        return self.fc2(hidden), hidden

class Dropping(nn.Sequential):
    def __init__(self):
        super().__init__(nn.Flatten(), nn.Dropout(0.1), nn.Linear(64, 10))

class Points(starling.Task):
    def model(self):
        # A real GPU draws other masks than the CPU.
        dropout = nn.Dropout(0 if IS_REAL else 0.1)
        return nn.Sequential(nn.Linear(4, 6).requires_grad_(False), dropout, nn.Linear(6, 300), nn.Tanh(), nn.Linear(300, 3))

    def data(self, train):
        torch.manual_seed(0 if train else 1)
        x = torch.randn(40 if train else 8, 4)
        return torch.utils.data.TensorDataset(x, x[:, :3].argmax(1))

class Counted(Points):
    def metrics(self, model, batch):
        if IS_REAL:
            return {"on_device": batch[0].device.type != "cpu"}
        # Batches have fewer than 300 numbers, and all layers but the last bias have more.
        moved = sum(size for count, size in second_device.transferred.items() if count >= 300)
        return {"moved": moved, "gpu": int(os.environ["CUDA_VISIBLE_DEVICES"]), "on_device": batch[0].device.type == "second"}

class Sites(Counted):
    def data(self, train, client):
        return torch.utils.data.Subset(super().data(train), range(client, 40 if train else 8, 2))

    def collate(self, samples):
        assert os.environ["CUDA_VISIBLE_DEVICES"]
        return super().collate(samples)

class Normed(Points):
    def model(self):
        return nn.Sequential(nn.Linear(4, 5), nn.BatchNorm1d(5), nn.Tanh(), nn.Linear(5, 3))

class Optimizing(Normed):
    def optimizer(self, model, rate):
        return torch.optim.SGD(model.parameters(), rate, 0.9, foreach=False)

class Dying(Points):
    def metrics(self, model, batch):
        self.calls = getattr(self, "calls", 0) + 1
        if self.calls == 4 and not os.path.exists("died"):
            open("died", "w").close()
            os.kill(os.getpid(), 9)
        return {"one": 1}

class Plain(starling.Algorithm):
    def client(self, f, x):
        y = x.clone()
        for batch in f.batches():
            assert batch.labels.device == next(f.model(y).parameters()).device
            y -= f.rate * f.gradient(y, batch)
        return dict(dx=y - x)
"""
LOCAL = {"steps": 2, "batch_size": 8, "learning_rate": 0.1}
SPEED = {"name": "fedspeed"}
NO_CHECKPOINTS = {"checkpoint_seconds": 3600}
LONGER = dict(device="cuda", rounds=4, algorithm={"name": "scaffold"}, output={"checkpoint_seconds": 0})
SETTINGS = {
    "fedavg": dict(kind="Points"),
    "scaffold": dict(kind="Points", algorithm={"name": "scaffold"}),
    "fedspeed": dict(kind="Points", algorithm=SPEED),
    "dfedsam": dict(kind="Normed", algorithm={"name": "dfedsam"}, topology={"kind": "ring"}),
    "adam": dict(kind="Points", local={**LOCAL, "optimizer": {"kind": "adam"}, "clip_norm": 0.5}),
    "top-k": dict(kind="Points", compression={"up": {"kind": "top_k", "fraction": 0.1, "error_feedback": True}}),
    "python": dict(kind="Normed", algorithm={"name": "Plain"}),
    "own-loop": dict(kind="Optimizing"),
    "groups": dict(kind="Points", local={**LOCAL, "groups": [{"on": "*.bias", "weight_decay": 0.1, "rate_factor": 2}]}),
    "module": dict(kind="Net"),
    "fedbn": dict(kind="Net", model={"parts": {"personal": "bn*"}}),
    "moon": dict(kind="Net", algorithm={"name": "moon"}),
    "translated": dict(kind="Normed", model={"cpu_backend": "native"}, algorithm=SPEED),
    "python-module": dict(kind="Net", algorithm={"name": "Plain"}),
}


def needs_second_device(what):
    return pytest.mark.skipif(IS_REAL, reason=f"needs the second device's {what}, but STARLING_TEST_DEVICE names a real GPU")


def experiment(kind, model={}, **keys):
    data = {"source": "digits", "train_samples": 60} if kind in ("Net", "Dropping") else {"source": kind}
    if keys.get("device") == "cuda":
        keys["device"] = GPU
    if kind != "Dropping":
        model = {"cpu_backend": "python", **model}
    return {
        "rounds": 2, "parallelism": "auto", "data": {**data, "clients": 3}, "model": {"kind": kind, **model}, "participation": {"kind": "full"},
        "local": LOCAL, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("gpu")
    (folder / "net.py").write_text(PLUG_IN)
    shutil.copy(Path(__file__).with_name("second_device.py"), folder)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    experiments = {
        **{f"{name}-{device}": experiment(**keys, device=device) for name, keys in SETTINGS.items() for device in ("cpu", "cuda")},
        "longer": experiment("Points", **LONGER),
        "sites": experiment("Sites", data={"source": "Sites", "clients": 2}, algorithm=SPEED, device="cuda"),
        "threads": experiment("Points", device="cuda", parallelism=2, algorithm=SPEED),
        **{name: experiment("Dropping", device="cuda") for name in ("dropping", "dropping-again")},
    }
    only_on_second_device = {
        **{f"{name}-two": experiment(**SETTINGS[name], device="cuda:0,cuda:1") for name in ("scaffold", "module")},
        "auto": experiment("Points"),
        "second": experiment("Counted", device="cuda:1"),
        **{
            f"{name}-{steps}": experiment(
                "Counted", device="cuda", algorithm={"name": name}, local={**LOCAL, "steps": steps}, rounds=3, output=NO_CHECKPOINTS)
            for name in ("fedavg", "fedspeed", "scaffold") for steps in (2, 12)
        },
    }
    return run_all(home, "net.py", experiments if IS_REAL else {**experiments, **only_on_second_device})


@pytest.mark.parametrize("name", SETTINGS)
def test_a_run_on_the_device_gives_the_results_of_the_cpu(runs, name):
    on_cpu, on_gpu = runs[f"{name}-cpu"], runs[f"{name}-cuda"]
    for key, values in on_cpu.parameters.items():
        assert on_gpu.parameters[key] == pytest.approx(values, abs=1e-4 if IS_REAL else 1e-6)
    assert on_gpu["test_loss"] == pytest.approx(on_cpu["test_loss"], rel=1e-3 if IS_REAL else 1e-5)
    device = torch.cuda.get_device_name(GPU) if IS_REAL else "Second device"
    assert device in json.dumps(on_gpu.manifest) and device not in json.dumps(on_cpu.manifest)


@needs_second_device("CPU arithmetic")
def test_elementwise_operations_have_the_bits_of_the_host(runs):
    assert [runs[f"{name}-cuda"].hash for name in ("fedavg", "top-k")] == [runs[f"{name}-cpu"].hash for name in ("fedavg", "top-k")]


@needs_second_device("two GPUs with CPU arithmetic")
def test_two_gpus_train_in_parallel_with_host_vectors(runs):
    for name in "scaffold", "module":
        assert runs[f"{name}-two"].hash == runs[f"{name}-cpu"].hash
        assert 'device: "cuda:0,cuda:1"\nparallelism: 2\n' in (runs[f"{name}-two"].path / "experiment.yaml").read_text()


def test_the_hash_depends_neither_on_threads_nor_on_earlier_runs(runs):
    assert (runs["threads"].hash, runs["dropping-again"].hash) == (runs["fedspeed-cuda"].hash, runs["dropping"].hash)


@needs_second_device("two GPUs")
def test_a_worker_sees_only_its_gpu_and_auto_uses_none(runs):
    assert (runs["second"]["test_gpu"][-1], runs["second"]["test_on_device"][-1]) == (1, 1)
    assert "device: cpu\n" in (runs["auto"].path / "experiment.yaml").read_text()


@needs_second_device("counters")
@pytest.mark.parametrize("name", ["fedavg", "fedspeed", "scaffold"])
def test_the_parameter_bytes_that_move_do_not_grow_with_the_steps(runs, name):
    few, many = (np.diff(runs[f"{name}-{steps}"]["test_moved"]) for steps in (2, 12))
    # A run that takes over five seconds writes interim results, which moves a few vectors. One vector per step would add 30.
    vector = 4 * 3003
    assert max(abs(many - few)) < 10 * vector and runs[f"{name}-2"]["test_moved"][0] > 0


def test_a_run_whose_worker_is_killed_resumes_to_the_same_hash(home, runs):
    code, output = call("run", "net.py", *write_all(home, {"dying": experiment("Dying", **LONGER)}), cwd=home)
    assert code == 1 and "exit code 137" in output, output
    (directory,) = (home / "runs" / "dying").glob("2*")
    assert len(starling.load(directory)["round"]) == 2
    code, output = call("resume", "net.py", directory, cwd=home)
    assert code == 0 and starling.load(directory).hash == runs["longer"].hash, output


def test_a_server_gives_its_gpu_to_a_task_and_a_client_joins_with_its_own(home, runs):
    served = GPU if IS_REAL else "cuda:1"
    line = [*shlex.split(os.environ["STARLING"]), "serve", "net.py", "--data", "served", "--device", served, "--log-level", "error"]
    environment = {**os.environ, "STARLING_PYTHON": sys.executable}
    hybrid = experiment("Sites", data={"source": "Sites", "clients": 1, "external_clients": 1}, algorithm=SPEED)
    with subprocess.Popen([*line, "--urls", "http://127.0.0.1:0,http://127.0.0.1:0"], cwd=home, env=environment, stdout=subprocess.PIPE) as server:
        try:
            address = ["--server", server.stdout.readline().decode().split()[1]]
            with ThreadPoolExecutor() as pool:
                joined = pool.submit(call, "join", "net.py", *address, "--client-id", 1, "--state", "state", "--device", GPU, cwd=home)
                code, output = call("run", "net.py", *write_all(home, {"hybrid": hybrid}), *address, "--quiet", cwd=home)
        finally:
            server.terminate()
    assert code == 0 and runs["sites"].hash in joined.result()[1], output
    assert starling.load(home / output.split()[-1])["test_on_device" if IS_REAL else "test_gpu"][-1] == 1


def test_operations_with_ties_zeros_and_subnormal_numbers():
    x = torch.tensor([-3.0, 1e-40, -0.0, 3.0, 0.75, 3.0]).to(GPU if IS_REAL else "cpu")
    z = torch.empty_like(x)
    for operation, arguments, expected in [
        ("keep_largest", [2, x], [-3, 0, 0, 3, 0, 0]), ("sign", [2.0, x], [-2, 2, 2, 2, 2, 2]), ("power_of_two", [x], [2, 0, 0, 2, 0.5, 2]),
    ]:
        getattr(vector_operations, operation)(z, *arguments)
        assert z.tolist() == expected
