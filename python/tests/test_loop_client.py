"""examples/clients/loop against a real server, with TLS and tokens."""

import json
import os
import re
import shlex
import struct
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import pytest
import torch
from test_served_code import succeed, wait_for

import starling

pytest.importorskip("grpc")
CLIENTS = Path(__file__).resolve().parents[2] / "examples" / "clients"
README = (CLIENTS / "loop" / "README.md").read_text()
LOOP = re.search(r"```python\n(.*?)```", README, re.DOTALL)[1]
EXPERIMENT = re.search(r"```text\n(.*?)```", README, re.DOTALL)[1]
SCRIPT = """
import argparse, os, time
import torch
from torch import nn

parser = argparse.ArgumentParser()
parser.add_argument("--site", type=int)
args = parser.parse_args()
torch.set_num_threads(1)
torch.manual_seed(args.site)
data = torch.utils.data.TensorDataset(torch.randn(32 + 64 * args.site, 4), torch.arange(32 + 64 * args.site) % 2)
loader = torch.utils.data.DataLoader(data, batch_size=16)
net = nn.Sequential(nn.Linear(4, 4), nn.BatchNorm1d(4), nn.Tanh(), nn.Linear(4, 2))
optimizer = torch.optim.SGD(net.parameters(), lr=0.05, momentum=0.5)
epochs = []

def train(net, loader):
    epochs.append(1)
    open(f"epoch-{args.site}-{len(epochs)}", "w").close()
    while os.path.exists(f"hold-{args.site}-{len(epochs)}"):
        time.sleep(0.05)
    for x, y in loader:
        optimizer.zero_grad()
        nn.functional.cross_entropy(net(x), y).backward()
        optimizer.step()
"""


class Federation:
    def __init__(self):
        self.processes = []
        self.address = "https://127.0.0.1:0"

    def start_server(self):
        line = [*shlex.split(os.environ["STARLING"]), "serve", "--data", "served", "--urls", f"{self.address},https://127.0.0.1:0"]
        with open("server.log", "w") as log:
            self.server = subprocess.Popen([*line, "--cert", "server.pem", "--key", "server.key"], stdout=log, stderr=log)
        self.processes.append(self.server)
        self.address = wait_for(lambda: re.search(r"gRPC: (\S+)\s", Path("server.log").read_text()))[1]

    def call(self, *arguments):
        return succeed(*arguments, "--server", self.address, "--token-file", "admin")

    def join(self, site):
        loop = LOOP.replace("https://starling.example:5080", self.address).replace("client=0", "client=args.site")
        Path(f"site{site}.py").write_text(SCRIPT + loop.replace('"token"', 'f"token-{args.site}"'))
        environment = {**os.environ, "PYTHONPATH": f"{CLIENTS / 'loop'}{os.pathsep}{CLIENTS / 'python'}"}
        with open(f"site{site}.log", "w") as log:
            self.processes.append(subprocess.Popen([sys.executable, f"site{site}.py", "--site", str(site)], env=environment, stderr=log))
        return self.processes[-1]


@pytest.fixture
def federation(folder, monkeypatch):
    certificate = "req -x509 -newkey rsa:2048 -nodes -subj /CN=starling -keyout server.key -out server.pem -addext subjectAltName=IP:127.0.0.1"
    subprocess.run(["openssl", *certificate.split()], check=True, capture_output=True)
    monkeypatch.setenv("SSL_CERT_FILE", str(folder / "server.pem"))
    monkeypatch.setenv("no_grpc_proxy", "127.0.0.1")
    for name, role in {"admin": "admin", "token-0": "client --client 0", "token-1": "client --client 1"}.items():
        Path(name).write_text(re.search(r"[0-9a-f]{8}\.\S{43}\n", succeed("token", "create", "--data", "served", "--role", *role.split()))[0])
    Path("loop.yaml").write_text(EXPERIMENT)
    federation = Federation()
    federation.start_server()
    yield federation
    for process in federation.processes:
        process.kill()
        process.wait()


def save_model(tensors):
    header, data = {}, b""
    for name, tensor in tensors.items():
        values = np.asarray(tensor, "<f4").tobytes()
        header[name] = dict(dtype="F32", shape=list(tensor.shape), data_offsets=[len(data), len(data) + len(values)])
        data += values
    text = json.dumps(header).encode()
    Path("init.safetensors").write_bytes(struct.pack("<Q", len(text)) + text + data)


def test_two_sites_equal_plain_fedavg_across_a_restart(federation):
    sites = [{}, {}]
    for number, site in enumerate(sites):
        exec(SCRIPT.replace("parse_args()", f"parse_args(['--site={number}'])"), site)
    # This is neither the alphabetical order nor that of the module.
    model = {name: tensor.float().clone() for name, tensor in reversed(sites[0]["net"].state_dict().items())}
    save_model(model)
    Path("hold-1-3").touch()
    joined = [federation.join(0), federation.join(1)]
    wait_for(lambda: "No experiment is waiting" in Path("site0.log").read_text())
    assert "No experiment is waiting" not in Path("server.log").read_text()
    name = federation.call("submit", "loop.yaml").split()[-1]
    wait_for(lambda: Path("epoch-0-3").exists() and Path("epoch-1-3").exists())

    federation.server.kill()
    federation.server.wait()
    federation.start_server()
    Path("hold-1-3").unlink()

    assert [process.wait(120) for process in joined] == [0, 0], Path("site0.log").read_text()
    assert len(list(Path().glob("epoch-*"))) == 10
    for _ in range(5):
        for site in sites:
            site["net"].load_state_dict(model)
            site["train"](site["net"], site["loader"])
        model = {key: 0.25 * sites[0]["net"].state_dict()[key] + 0.75 * sites[1]["net"].state_dict()[key] for key in model}
    run = Path(federation.call("fetch", name).split()[-1])
    assert Path(f"{name}-1.safetensors").read_bytes() == (run / "model.safetensors").read_bytes()
    served = starling.load(run).parameters
    assert max(np.abs(served[key] - tensor.numpy()).max() for key, tensor in model.items()) < 1e-6


def test_unsupported_experiments_and_wrong_tensors_end_the_client(federation, monkeypatch):
    monkeypatch.syspath_prepend(str(CLIENTS / "loop"))
    monkeypatch.syspath_prepend(str(CLIENTS / "python"))
    from starling_loop import rounds

    def join(*settings):
        sets = [f"--set={setting}" for setting in ("data.external_clients=1", "federation.min_clients=1", *settings)]
        name = federation.call("submit", "loop.yaml", *sets).split()[-1]
        try:
            yield from rounds(federation.address, 0, 10, Path("token-0").read_text(), name)
        except (ValueError, ConnectionError):
            federation.call("cancel", name)
            raise

    save_model({f"w{number}": torch.zeros(2) for number in range(10)})
    private = ["model={kind: linear}", "local.privacy={kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.00001}"]
    for settings in ["algorithm.name=fedau"], ["compression.up.kind=sign"]:
        with pytest.raises(ValueError, match="supports only fedavg"):
            next(join(*settings))
    with pytest.raises(ConnectionError, match="noise would follow from the seed"):
        next(join(*private))
    for change, message in ({}, "unchanged"), ({"w7": np.ones((2, 1))}, r"w7 is \(2, 1\) here"), ({"v": 1}, "but missing in the experiment"):
        with pytest.raises(ValueError, match=message):
            for work in join():
                work.parameters.update(change)
    save_model({f"w{number}": torch.zeros(2) for number in range(5000)})
    with pytest.raises(RuntimeError, match="diverged"):
        for work in join():
            work.parameters["w0"] += np.inf
    with pytest.raises(ConnectionError, match="does not belong to client 1"):
        next(rounds(federation.address, 1, 10, Path("token-0").read_text()))


def test_sites_report_weighted_means_that_choose_the_best_model(federation, monkeypatch, capsys):
    monkeypatch.syspath_prepend(str(CLIENTS / "loop"))
    monkeypatch.syspath_prepend(str(CLIENTS / "python"))
    from starling_loop import rounds

    # The global w is the number of rounds.
    def join(name, site, evaluate):
        for work in rounds(federation.address, site, 10, Path(f"token-{site}").read_text(), name, evaluate=evaluate, test_samples=10 + 20 * site):
            work.parameters["w"] += 1

    def run(*evaluations):
        name = federation.call("submit", "loop.yaml", "--set=rounds=3", "--set=output.best=test_loss").split()[-1]
        with ThreadPoolExecutor() as threads:
            list(threads.map(join, [name] * 2, [0, 1], evaluations))
        return starling.load(federation.call("fetch", name).split()[-1])

    def evaluate_first(parameters):
        return {"loss": abs(parameters["w"][0] - 2), "accuracy": 0.2}

    def evaluate_wrongly(parameters):
        return [{"accuracy": 93.0}, {"loss": float("nan")}, {"loss": 5.0, "accuracy": 1}][int(parameters["w"][0]) - 1]

    save_model({"w": torch.zeros(2)})
    both = run(evaluate_first, lambda parameters: {"loss": 4, "accuracy": 0.6})
    assert both["test_loss"].tolist() == [3.25, 3, 3.25] and both["test_accuracy"] == pytest.approx([0.5] * 3)
    assert both.manifest["best"] == {"column": "test_loss", "round": 2, "value": 3} and both.best_parameters["w"].tolist() == [2, 2]

    one = run(evaluate_wrongly, None)
    assert np.array_equal(one["test_loss"], [np.nan, np.nan, 5], equal_nan=True)
    errors = capsys.readouterr().err
    assert "returned accuracy = 93.0" in errors and "returned loss = nan" in errors and "Dropped" not in errors

    def evaluate_in_other_shapes(parameters):
        return [(1.0, 0.5), {"recall": [0.1, 0.2]}, {"loss": 5.0}][int(parameters["w"][0]) - 1]

    assert np.array_equal(run(evaluate_in_other_shapes, None)["test_loss"], [np.nan, np.nan, 5], equal_nan=True)
    errors = capsys.readouterr().err
    assert "returned a tuple; return a dict" in errors and "returned a list for recall" in errors

    none = run(None, None)
    assert both.hash == one.hash == none.hash and "best" not in none.manifest
    assert any("no evaluated round has a value of test_loss" in finding["text"] for finding in none.findings)
