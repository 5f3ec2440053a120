"""A module runs on the native kernels, from a stored file that needs no Python, or says why it stays in Python."""

import json
import re
import runpy
import shutil
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import ROOT, call, run_all, write_all
from test_served_code import Server, succeed
from torch.nn import functional as F

import starling
from starling._common import tensors

NET = """
import torch
from torch import nn

class Net(nn.Sequential):
    def __init__(self, width=4, rate=0.25):
        super().__init__(
            nn.Conv2d(1, width, 3, padding=1), nn.BatchNorm2d(width), nn.ReLU(), nn.MaxPool2d(2),
            nn.Flatten(), nn.Dropout(rate), nn.Linear(16 * width, 10))

class Tied(nn.Module):
    def __init__(self):
        super().__init__()
        self.a = nn.Linear(4, 4)
        self.b = nn.Linear(4, 4)
        self.b.weight = self.a.weight
        self.norm = nn.BatchNorm1d(4)
        self.out = nn.Linear(4, 3)
        self.register_buffer("scale", torch.tensor([1.0, 2.0, 0.5, 3.0]))

    def forward(self, x):
        return self.out(self.norm(self.b(self.a(x * self.scale).tanh())))

class Sorting(nn.Linear):
    def __init__(self):
        super().__init__(64, 10)

    def forward(self, x):
        return super().forward(torch.cumsum(x.flatten(1), 1) / 64)

def own_key(cpu_backend="mine"):
    assert cpu_backend == "yours"
    return Net()
"""
GRAPH = Path("inputs", "starling-graph.safetensors")
NO_PYTHON = "/no/such/python"


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("native")
    (folder / "net.py").write_text(NET)
    random = np.random.default_rng(0)
    np.savez(folder / "data.npz", X=random.normal(size=(24, 4)).astype("f4"), y=np.arange(24) % 3)
    torch.manual_seed(0)
    start = runpy.run_path(str(folder / "net.py"))["Tied"]()
    start.scale[0] = -1
    torch.save(start.state_dict(), folder / "start.pt")
    return folder


@pytest.fixture(scope="module")
def runs(home):
    tied = {
        "data": {"source": "npz", "path": "data.npz", "clients": 1, "test_fraction": 0},
        "model": {"kind": "Tied", "init": {"path": "start.pt"}},
        "local": {"steps": 1, "batch_size": "full", "learning_rate": 0.1},
        "participation": {"kind": "full"},
    }
    return run_all(home, "net.py", {
        "native": {},
        "threads": {"parallelism": 2},
        "short": {"rounds": 2},
        "tied": tied,
        "fallback": {"model": {"kind": "Sorting"}},
        "python": {"model": {"kind": "Sorting", "cpu_backend": "python"}},
        "own-key": {"model": {"kind": "own_key", "cpu_backend": "yours"}},
    })


def read_manifest(directory):
    return json.loads(Path(directory, "manifest.json").read_text())


def test_a_module_with_dropout_runs_natively_with_one_hash_for_any_number_of_threads(runs):
    run = runs["native"]

    assert "Net runs on Starling's native kernels" in run.notes
    assert "  cpu_backend: native\n" in Path(run.path, "experiment.yaml").read_text()
    assert read_manifest(run.path)["kernel_signature"] == {"kernels": "starling kernels 1", "torch": None}
    assert run.hash == runs["threads"].hash
    assert run["test_accuracy"][-1] > 0.3


def test_a_fork_and_a_second_worker_draw_the_same_initial_values(home, runs):
    # A plug-in that computes while it is imported fixes PyTorch's instruction set before the worker can fork.
    (home / "computing.py").write_text(NET + "torch.rand(64).exp()\nprint('imported')\n")
    (home / "silent.py").write_text(NET + "print('imported')\n")

    outputs = [call("run", name, "short.yaml", cwd=home)[1] for name in ("computing.py", "silent.py")]

    assert all(runs["short"].hash in output for output in outputs), outputs
    assert outputs[1].count("imported") == 1


def test_a_batch_size_beyond_all_samples_is_translated_like_a_full_batch(home, runs):
    code, output = call("plan", "net.py", "short.yaml", "--set", "local.batch_size=2147483647", cwd=home)

    assert code == 0 and "Net runs on Starling's native kernels" in output, output


def test_a_native_module_trains_as_in_a_plain_loop(home, runs):
    data = np.load(home / "data.npz")
    module = runpy.run_path(str(home / "net.py"))["Tied"]()
    module.load_state_dict(torch.load(home / "start.pt"))
    optimiser = torch.optim.SGD(module.parameters(), 0.1)
    for _ in range(4):
        optimiser.zero_grad()
        F.cross_entropy(module(torch.from_numpy(data["X"])), torch.from_numpy(data["y"])).backward()
        optimiser.step()

    assert "Tied runs on Starling's native kernels" in runs["tied"].notes
    torch.testing.assert_close(dict(runs["tied"].model().state_dict()), dict(module.state_dict()), atol=1e-5, rtol=1e-4)
    assert call("verify", runs["tied"].path, python=NO_PYTHON)[0] == 0


def test_a_module_that_cannot_be_translated_says_why_and_keeps_its_bits(runs):
    assert re.search(r"Sorting runs in Python, because there is no native kernel for cumsum \(net.py:\d+\)\.", runs["fallback"].notes)
    assert "cpu_backend" not in Path(runs["fallback"].path, "experiment.yaml").read_text()
    assert runs["fallback"].hash == runs["python"].hash
    assert "own_key runs in Python, because its own argument cpu_backend" in runs["own-key"].notes


def test_native_makes_the_reason_an_error(home, runs):
    code, output = call("plan", "net.py", "fallback.yaml", "--set", "model.cpu_backend=native", cwd=home)

    assert code == 2
    assert "model.cpu_backend: Sorting cannot run natively, because there is no native kernel for cumsum" in output


def test_resume_and_verify_need_only_the_stored_file(runs, tmp_path):
    copy = shutil.copytree(runs["short"].path, tmp_path / "run")
    program = read_manifest(copy)["program"]

    code, output = call("resume", copy, "--rounds", 4, python=NO_PYTHON)
    assert code == 0, output
    assert starling.load(copy).hash == runs["native"].hash
    assert read_manifest(copy)["program"] == program
    assert "identical" in call("verify", copy, python=NO_PYTHON)[1]


def test_a_run_of_the_first_graph_format_verifies():
    code, output = call("verify", ROOT / "python" / "tests" / "stored" / "native", python=NO_PYTHON)

    assert code == 0 and "identical" in output, output


@pytest.mark.parametrize(("old", "new", "message"), [
    (b'format\\u0022:1,\\u0022kind', b'format\\u0022:2,\\u0022kind', "a newer version of Starling wrote this graph file"),
    (b"relu", b"nope", "nope"),
    (b'"6.bias":', b'"6.bass":', "the tensor '6.bias' is missing"),
    (b"Integer", b"Section", "the description of the module is missing or damaged"),
    (b"[4,0.25]", b"[8,0.25]", "was translated with another seed, model.buffers or model option"),
])
def test_a_damaged_or_newer_file_is_rejected(runs, tmp_path, old, new, message):
    copy = shutil.copytree(runs["short"].path, tmp_path / "run")
    content = (copy / GRAPH).read_bytes()
    assert old in content
    (copy / GRAPH).unlink()
    (copy / GRAPH).write_bytes(content.replace(old, new))

    code, output = call("verify", copy, python=NO_PYTHON)

    assert code == 2 and GRAPH.name in output and message in output, output


def test_a_study_has_a_graph_for_each_seed_and_verifies_without_python(home, runs, tmp_path):
    def count_graphs_after(seeds):
        code, output = call("run", "net.py", "short.yaml", "--seeds", seeds, "--out", tmp_path, cwd=home)
        assert code == 0 and "different versions of an input file" not in output, output
        return len({tensors.read(path)["0.weight"].sum().item() for path in tmp_path.rglob(GRAPH.name)})

    assert count_graphs_after(2) == 2
    assert call("verify", next(tmp_path.rglob("study.zip")), python=NO_PYTHON)[0] == 0
    assert count_graphs_after(3) == 3


def test_a_server_and_a_client_without_the_plug_in_give_the_local_hash(home, runs, folder):
    shutil.copy(home / "net.py", folder)
    x = np.random.default_rng(0).random((2, 12, 64), dtype="f4")
    y = np.arange(12) % 10
    np.savez("both.npz", client0_X=x[0].reshape(-1, 1, 8, 8), client0_y=y, client1_X=x[1].reshape(-1, 1, 8, 8), client1_y=y)
    np.savez("first.npz", client0_X=x[0].reshape(-1, 1, 8, 8), client0_y=y)
    np.savez("second.npz", X=x[1], y=y)
    everybody = {"participation": {"kind": "full"}}
    both = {"data": {"source": "federated-npz", "path": "both.npz"}, **everybody}
    simulated = run_all(folder, "net.py", {"both": both})["both"]
    write_all(folder, {"joined": {"data": {"source": "federated-npz", "path": "first.npz", "external_clients": 1}, **everybody}})
    server = Server()
    server.start()
    try:
        on_server = server.finish(server.submit("net.py", "digits.yaml"))
        name = server.submit("net.py", "joined.yaml")
        output = succeed("join", "--client-id", 1, "--data", "second.npz", "--state", "state", *server.options)
        joined = server.finish(name)
    finally:
        server.stop()

    assert on_server["final_hash"] == runs["native"].hash
    assert joined["final_hash"] == simulated.hash, output
