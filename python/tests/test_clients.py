"""Clients that join a server with data of their own end in the bits of those that are simulated."""

import importlib
import os
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import pytest
from conftest import IN_PYTHON, SEARCH_PATH, read_page_files

import starling as package

EXPERIMENT = """
name: small
rounds: 3
parallelism: 1
data: %s
model: { kind: Linear }
local: { epochs: 1, batch_size: 10, learning_rate: 0.1 }
algorithm: { name: %s }
compression: { up: { kind: top_k, fraction: 0.1, error_feedback: true } }
"""

# A server without this code must save the buffer and the tied name, too.
WHOLE = """
        self.register_buffer("count", __import__("torch").tensor([7]))
        self.twin = self[0].weight
"""

# The server and its clients must agree that this loss is a mean.
MEAN = """
Linear.loss = lambda self, z, labels: F.cross_entropy(z, labels)
"""


@pytest.fixture
def program(folder):
    """A file with a model and algorithms, and the samples of two clients: together, of the first alone, and of each."""
    (folder / "net.py").write_text(read_page_files("guides/python.md")["net.py"] + WHOLE)
    (folder / "data.py").write_text(read_page_files("guides/python.md")["data.py"])
    (folder / "own.py").write_text((Path(__file__).parents[2] / "examples" / "python" / "algorithms.py").read_text() + MEAN)
    for name in "net", "data", "own":
        sys.modules.pop(name, None)
    importlib.invalidate_caches()
    arrays = {}
    for client in 0, 1:
        samples = importlib.import_module("data").Stripes(seed=client)
        x, y = samples.x.numpy(), samples.y.numpy()
        np.savez(f"{client}.npz", X=x, y=y)
        arrays.update({f"client{client}_X": x, f"client{client}_y": y, "test_X": x, "test_y": y})
        np.savez(f"until{client}.npz", **arrays)
    return importlib.import_module("own")


@pytest.fixture
def serve(folder):
    """Starts a server, perhaps with a program; gives its address."""
    processes = []

    def start(*files):
        line = [*shlex.split(os.environ["STARLING"]), "serve", *files, "--data", "served", "--device", "cpu"]
        line += ["--urls", "http://127.0.0.1:0,http://127.0.0.1:0", "--log-level", "error"]
        processes.append(subprocess.Popen(line, env={**os.environ, "STARLING_PYTHON": sys.executable}, stdout=subprocess.PIPE, text=True))
        return processes[-1].stdout.readline().split()[1]

    yield start
    for process in processes:
        process.terminate()
        process.communicate()


def write(folder, name, data, algorithm):
    (folder / name).write_text(EXPERIMENT % (data, algorithm))
    return name


def test_a_server_without_python_adds_up(folder, program, serve, starling):
    write(folder, "simulated.yaml", "{ source: federated-npz, path: until1.npz }", "scaffold")
    simulated = package.run("simulated.yaml", model={"kind": importlib.import_module("net").Net, "cpu_backend": "python"})
    outside = write(folder, "outside.yaml", "{ source: external, features: 64, classes: 8, image: [1, 8, 8], external_clients: 2 }", "scaffold")
    server = serve()
    code, text = starling("submit", "net.py", outside, "--set", "model.kind=Net", *IN_PYTHON, "--server", server)
    assert code == 0, text
    experiment = text.split()[0]
    (folder / "client.py").write_text(read_page_files("guides/python.md")["client.py"].replace("http://127.0.0.1:5080", server))
    code, text = starling("submit", "own.py", "outside.yaml", "--set", "algorithm.name=Scaffold", "--server", server)
    assert code == 2 and "the server also needs the plug-in; start it with `starling serve own.py`" in text, text
    environment = {**os.environ, "PYTHONPATH": SEARCH_PATH}
    with subprocess.Popen([sys.executable, "client.py"], env=environment, stdout=subprocess.PIPE, text=True) as scripted:
        code, text = starling("join", "net.py", "--server", server, "--client-id", 1, "--data", "1.npz", "--state", "state")
        assert scripted.stdout.read().strip() == simulated.hash, text
    assert code == 0 and simulated.hash in text
    code, text = starling("fetch", experiment, "--server", server, "--out", "downloaded")
    assert code == 0, text
    served = package.load(next(folder.glob("downloaded/**/manifest.json")).parent).parameters
    assert served.keys() == simulated.parameters.keys() >= {"count", "twin", "0.weight"}
    assert all(np.array_equal(served[name], array) for name, array in simulated.parameters.items())


def test_a_server_with_the_file_evaluates_and_does_its_part_of_the_algorithm(folder, program, serve, starling):
    simulated = package.run(
        write(folder, "simulated.yaml", "{ source: federated-npz, path: until1.npz }", "fedavg"),
        model={"kind": program.Linear}, algorithm={"name": program.Scaffold})
    hybrid = write(folder, "hybrid.yaml", "{ source: federated-npz, path: until0.npz, external_clients: 1 }", "Scaffold")
    server = serve("own.py")
    with ThreadPoolExecutor() as pool:
        joined = pool.submit(package.join, server, program.Scaffold, client=1, data="1.npz", state="state")
        code, text = starling("run", "own.py", hybrid, "--server", server, "--quiet")
    assert code == 0, text
    served = package.load(text.split()[-1])
    assert joined.result() == served.hash == simulated.hash
    assert served["test_accuracy"][-1] >= 0


def test_a_client_that_asks_for_secure_sums_takes_part_in_nothing_else(folder, serve, starling, capfd):
    plain = write(folder, "plain.yaml", "{ source: external, features: 64, classes: 8, external_clients: 3 }", "fedavg")
    np.savez("1.npz", X=np.zeros((2, 64), np.float32), y=np.array([0, 1]))
    server = serve()
    code, text = starling("submit", plain, "--set", "model.kind=linear", "--server", server)
    assert code == 0, text
    with pytest.raises(RuntimeError, match="(?s)exit code 2.*has no secure_aggregation section"):
        package.join(server, client=0, data="1.npz", state="state", secure=3)
    assert "has no secure_aggregation section" in capfd.readouterr().err


def test_a_client_without_data_fails(folder):
    with pytest.raises(RuntimeError, match="`starling join` ended with exit code 2"):
        package.join("http://127.0.0.1:1", client=0, data="nowhere.npz", state="state")
