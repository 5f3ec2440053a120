"""Lanes on one silo and on two, beside experiments that fail, are cancelled or run out of memory."""

import glob
import json
import os
import socket
import subprocess
import tempfile
from pathlib import Path

import pytest
import torch
from conftest import ORDINARY_WORKERS, call, write_all
from lane_cases import FEW_CASES, SHUFFLED, experiment, list_hashes, train, write_inputs
from second_device_python import create_python
from test_served_code import Server, wait_for

import starling

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

pytestmark = pytest.mark.skipif(Path("/proc/driver/nvidia").exists(), reason="a CUDA build of libtorch would take the GPU")

# Batches of 3 samples break the GPU, batches of 5 never finish, and batches of 7 fill the memory once. The file `slow` delays all.
HOOKS = f"""
import time
import starling._gpu.streams as streams
collect = streams.Streams.collect_signals
def watch(rows):
    with open("workers.log", "a") as file:
        print(os.getpid(), silo, rows, file=file)
    if rows == 3:
        second_device.fail()
    if rows == 5:
        streams.Streams.collect_signals = lambda self: []
    if rows == 7 and len(second_device._pinned) > 4 and not os.path.exists("filled"):
        open("filled", "w").close()
        second_device.memory_limit = 0
    if os.path.exists("slow"):
        time.sleep(0.02)
second_device.watch_lanes(watch)
{SHUFFLED}
"""
HEALTHY = experiment(rounds=12, algorithm={"name": "scaffold"})


def with_batch(size):
    return {**HEALTHY, "local": {**HEALTHY["local"], "batch_size": size}}


@pytest.fixture(scope="module")
def local(tmp_path_factory):
    return train(write_inputs(tmp_path_factory.mktemp("local")), {**FEW_CASES, "healthy": HEALTHY, "filling": with_batch(7)})


@pytest.fixture
def start(folder):
    """Starts servers with the second device, and stops them after the test."""
    write_inputs(folder)
    servers = []

    def start_server(*arguments, **variables):
        home = folder / f"silo-{len(servers)}"
        home.mkdir()
        server = Server(**{**variables, "STARLING_PYTHON": str(create_python(home, f"silo = {len(servers)}{HOOKS}"))})
        server.data, server.log = str(home / "served"), str(home / "server.log")
        server.start(*arguments, "--device", "cuda")
        servers.append(server)
        return server

    yield start_server
    for server in servers:
        server.stop()


@pytest.fixture
def database():
    """Starts PostgreSQL, and gives the connection string."""
    programs = max(glob.glob("/usr/lib/postgresql/*/bin"), default=None)
    if programs is None and os.environ.get("STARLING_TEST_NO_SKIP") != "1":
        pytest.skip("needs PostgreSQL")
    user = "nobody" if os.geteuid() == 0 else None
    port = find_port()
    with tempfile.TemporaryDirectory(dir="/tmp") as data:
        def run(program, *arguments):
            subprocess.run([f"{programs}/{program}", "-D", data, *arguments], user=user, cwd=data, check=True, stdout=subprocess.DEVNULL)

        if user:
            os.chown(data, 65534, -1)
        run("initdb", "-U", "starling", "-A", "trust", "--no-locale", "--no-sync", "-E", "UTF8")
        run("pg_ctl", "start", "-o", f"-p {port} -h 127.0.0.1 -k {data} -F")
        yield f"Host=127.0.0.1;Port={port};Username=starling;Database=postgres"
        run("pg_ctl", "stop", "-m", "immediate")


def find_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def train_on(server, folder, cases):
    code, output = call("run", "net.py", *write_all(folder, cases), "--seeds", 1, "--out", "study", *server.options)
    assert code == 0, output
    return {name: run for name, [run] in starling.Study(folder / "study").runs.items()}


def list_workers():
    """Returns the silo of each worker that has trained."""
    return dict(line.split()[:2] for line in Path("workers.log").read_text().splitlines())


@pytest.mark.parametrize("options", [
    pytest.param(["net.py"], id="batches"), pytest.param(["--accept-code", "--client-grains"], id="grains", marks=pytest.mark.exhaustive),
])
def test_a_silo_has_the_results_of_a_local_run(folder, local, start, options):
    served = train_on(start(*options), folder, FEW_CASES)
    assert list_hashes(served) == {name: local[name].hash for name in FEW_CASES}
    for name, run in served.items():
        assert run.manifest["kernel_signature"] == local[name].manifest["kernel_signature"]
        assert list(run["test_loss"]) == list(local[name]["test_loss"])


@pytest.mark.exhaustive
def test_two_silos_have_the_hashes_of_a_local_run(folder, local, database, start):
    silos = [
        start("net.py", "--cluster", "lanes", "--insecure", "--silo-port", str(find_port()), "--gateway-port", str(find_port()),
              "--database", database)
        for _ in range(2)
    ]
    served = train_on(silos[0], folder, FEW_CASES)
    assert list_hashes(served) == {name: local[name].hash for name in FEW_CASES}
    assert set(list_workers().values()) == {"0", "1"}


def test_an_experiment_loses_nothing_if_another_fails_hangs_or_fills_the_gpu(folder, local, start):
    server = start(**ORDINARY_WORKERS)
    (folder / "slow").touch()
    healthy = server.post(json.dumps(HEALTHY))
    wait_for(lambda: server.status(healthy)["rounds_done"] > 0)

    failing = server.post(json.dumps(with_batch(3)))
    wait_for(lambda: server.status(failing)["state"] == "failed")
    assert "device-side assert" in server.status(failing)["message"]

    hanging = server.post(json.dumps(with_batch(5)))
    wait_for(lambda: " 5\n" in Path("workers.log").read_text())
    assert server.status(healthy)["state"] == "running"
    code, output = call("cancel", hanging, *server.options)
    assert code == 0, output

    filling = server.post(json.dumps(with_batch(7)))
    (folder / "slow").unlink()
    assert server.finish(healthy)["final_hash"] == local["healthy"].hash
    assert server.finish(filling)["final_hash"] == local["filling"].hash
    assert (folder / "filled").exists() and len(list_workers()) == 4
