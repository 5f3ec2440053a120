"""On a server, an experiment runs the code that it was submitted with, and a stuck worker does not outlive it."""

import hashlib
import json
import os
import re
import shlex
import signal
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

import numpy as np
import pytest
from conftest import ORDINARY_WORKERS, call

import starling
from starling._data.task_data import feed

MEAN = '''
import os
import time
from pathlib import Path

import numpy as np

import starling


def wait_at(place):
    while os.path.exists(f"hold-{place}"):
        Path(f"waiting-{os.getpid()}").touch()
        time.sleep(0.05)


class Mean(starling.Client):
    def data(self, train):
        assert "STARLING_CERT_PASSWORD" not in os.environ
        wait_at("data")
        return Path("values.txt").read_text().split()[::1 if train else -1]

    def parameters(self):
        return [np.zeros(1)]

    def fit(self, parameters, samples, config):
        from parts.scale import SCALE

        if parameters[0][0] > 0:
            wait_at("fit")
        return [parameters[0] + SCALE * np.mean([float(text) for text in samples])], len(samples), {}

    def evaluate(self, parameters, samples, config):
        if parameters[0][0] > 0:
            wait_at("evaluate")
        return 0.0, len(samples), {"value": parameters[0][0]}
'''
EXPERIMENT = "rounds: 3\ndata: { source: Mean, clients: 2 }\nmodel: { kind: Mean }\nalgorithm: { name: fedavg }\n"
BUILT_IN = "rounds: 2\nmodel: { kind: linear }\nlocal: { steps: 1, batch_size: 8, learning_rate: 0.1 }\nalgorithm: { name: fedavg }\ndata: "
DIGITS = BUILT_IN + "{ source: digits, clients: 2 }"
# Each new opener would load all root certificates.
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def wait_for(condition):
    deadline = time.monotonic() + 120
    while not (result := condition()):
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.05)
    return result


def waiting_workers():
    return [file for file in Path().glob("waiting-*") if Path("/proc", file.name.split("-")[1]).exists()]


def succeed(*arguments):
    code, output = call(*arguments)
    assert code == 0, output
    return output


class Server:
    process = None
    token = None
    data = "served"
    log = "server.log"

    def __init__(self, **variables):
        self.variables = {"STARLING_PYTHON": sys.executable, **variables}

    def start(self, *arguments):
        line = [*shlex.split(os.environ["STARLING"]), "serve", *arguments, "--data", self.data, "--urls", "http://127.0.0.1:0,http://127.0.0.1:0"]
        environment = {**os.environ, **self.variables, "STARLING_CERT_PASSWORD": "secret", "DOTNET_PROCESSOR_COUNT": "2"}
        with open(self.log, "w") as log:
            self.process = subprocess.Popen(line, env=environment, stdout=log, stderr=log, start_new_session=True)
        wait_for(lambda: "token file: " in self.read_log() or self.process.poll() is not None)
        assert self.process.poll() is None, self.read_log()
        grpc, self.http = re.findall(r"^(?:gRPC|HTTP): (\S+)", self.read_log(), re.MULTILINE)
        self.owner = Path(re.search("^token file: (.*)", self.read_log(), re.MULTILINE)[1]).read_text().strip()
        self.options = ["--server", grpc, *(["--token-file", "token"] if self.token else [])]

    def stop(self):
        os.killpg(self.process.pid, signal.SIGTERM)
        assert self.process.wait(50) == 0 and "Internal error" not in self.read_log(), self.read_log()

    def create_token(self):
        self.token = re.search(r"[0-9a-f]{8}\.\S{43}", succeed("token", "create", "--role", "admin", "--data", "served"))[0]
        Path("token").write_text(self.token)

    def read_log(self):
        return Path(self.log).read_text()

    def request(self, path, body=None):
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {self.token or self.owner}"}
        request = urllib.request.Request(f"{self.http}/v1/experiments{path}", None if body is None else json.dumps(body).encode(), headers)
        with WITHOUT_PROXY.open(request, timeout=120) as response:
            return response.read().decode()

    def post(self, experiment):
        return json.loads(self.request("", {"experiment": experiment}))["id"]

    def submit(self, *arguments):
        return succeed("submit", *arguments, *self.options).split()[-1]

    def status(self, name):
        return json.loads(self.request(f"/{name}"))

    def finish(self, name):
        wait_for(lambda: self.status(name)["state"] not in ("queued", "running"))
        status = self.status(name)
        assert status["state"] == "complete", status
        return status

    def final_value(self, name):
        self.finish(name)
        header, *_, last = (line.split(",") for line in self.request(f"/{name}/files/metrics.csv").splitlines())
        return float(last[header.index("test_value")])


@pytest.fixture
def server(folder):
    """A server that is not started yet, and two versions of one plug-in that differ in a module that `fit` imports."""
    for name, scale in ("old", 1), ("new", 100):
        Path(name, "parts").mkdir(parents=True)
        Path(name, "mean.py").write_text(MEAN)
        Path(name, "parts", "scale.py").write_text(f"SCALE = {scale}\n")
    Path("values.txt").write_text("1 1 1 1")
    Path("mean.yaml").write_text(EXPERIMENT)
    server = Server(**ORDINARY_WORKERS)
    yield server
    if server.process and server.process.poll() is None:
        os.killpg(server.process.pid, signal.SIGKILL)
        server.process.wait()


def test_two_versions_of_a_class_run_at_once_across_a_restart(server):
    files = ["old/mean.py", "new/mean.py"]
    local = [starling.load(succeed("run", file, "mean.yaml", "--quiet").split()[-1]).hash for file in files]
    server.create_token()
    server.start("--accept-code")
    Path("hold-fit").touch()
    names = [server.submit(file, "mean.yaml") for file in files]
    wait_for(lambda: len(waiting_workers()) == 2)
    server.stop()
    wait_for(lambda: not waiting_workers())
    for file in "hold-fit", *files:
        Path(file).unlink()

    server.start("--accept-code")

    assert [server.finish(name)["final_hash"] for name in names] == local and local[0] != local[1]
    assert server.request(f"/{names[1]}/files/inputs/parts/scale.py") == "SCALE = 100\n"


def test_a_server_runs_the_code_that_it_was_started_with_on_the_current_data(server):
    server.start("old/mean.py")
    Path("old/parts/scale.py").write_text("SCALE = 7\n")
    code, output = call("submit", "old/mean.py", "mean.yaml", *server.options)
    assert code == 2 and "The code differs" in output and len(set(re.findall("[0-9a-f]{64}", output))) == 2, output
    Path("old/mean.py").unlink()

    name = server.post(EXPERIMENT + "parallelism: 2")
    assert server.final_value(name) == 3
    assert "uses the server's plug-in mean.py" in server.status(name)["notes"][-1]
    assert server.request(f"/{name}/files/inputs/mean.py") == MEAN

    Path("old/parts/scale.py").unlink()
    Path("values.txt").write_text("5 5 5 5 5 5")
    assert server.final_value(server.post(EXPERIMENT)) == 15


def test_a_client_with_other_code_is_recorded(server):
    server.start("old/mean.py")
    name = server.post(EXPERIMENT.replace("clients: 2", "clients: 0, external_clients: 1"))

    output = succeed("join", "new/mean.py", "--client-id", 0, "--state", "state", *server.options)

    status = server.finish(name)
    note = status["notes"][-1]
    assert "client 0 has other code" in output
    assert re.search("client 0 .* other code", note) and note in status["message"] and status["mixed_kernels"]
    assert note in json.loads(server.request(f"/{name}/files/manifest.json"))["observations"]


def test_cancel_kills_a_worker_that_is_stuck_in_evaluation(server):
    server.start("old/mean.py")
    Path("hold-evaluate").touch()
    name = server.post(EXPERIMENT)
    wait_for(waiting_workers)
    server.finish(server.post(DIGITS))

    server.request(f"/{name}/cancel", {})

    wait_for(lambda: not waiting_workers())
    Path("hold-evaluate").unlink()
    server.request(f"/{name}/resume", {})
    assert server.final_value(name) == 3


def test_sigterm_to_all_processes_interrupts_a_run(server):
    Path("hold-evaluate").touch()
    line = [*shlex.split(os.environ["STARLING"]), "run", "old/mean.py", "mean.yaml", "--set", "rounds=100000", "--quiet"]
    server.process = subprocess.Popen(line, env={**os.environ, "STARLING_PYTHON": sys.executable}, start_new_session=True)
    wait_for(waiting_workers)

    os.killpg(server.process.pid, signal.SIGTERM)
    Path("hold-evaluate").unlink()

    server.process.wait(120)
    assert json.loads(next(Path("runs").rglob("manifest.json")).read_text())["status"] == "interrupted"


@pytest.mark.parametrize("value, text, numpy2_text", [
    (np.float64(0.1), b"float640.1", b"float64np.float64(0.1)"),
    (np.str_("a"), b"str_'a'", b"str_np.str_('a')"),
    (np.bytes_(b"a"), b"bytes_b'a'", b"bytes_np.bytes_(b'a')"),
    (np.bool_(True), b"bool_bool()\x01", b"boolbool()\x01"),
])
def test_the_hash_of_a_scalar_does_not_depend_on_the_version_of_numpy(value, text, numpy2_text):
    for as_numpy2, expected in (False, text), (True, numpy2_text):
        digest = hashlib.sha256()
        feed(digest, [value], as_numpy2)
        assert digest.digest() == hashlib.sha256(b"list" + expected).digest()


def test_state_between_calls_fails_an_experiment_on_a_server(server):
    counting = "self.calls = SCALE = getattr(self, 'calls', 0) + 1"
    Path("counting.py").write_text(MEAN.replace("from parts.scale import SCALE", counting))
    server.start("counting.py")

    name = server.post(EXPERIMENT)
    wait_for(lambda: server.status(name)["state"] not in ("queued", "running"))

    assert server.status(name)["state"] == "failed" and "Mean.calls: training changes this state" in server.request(f"/{name}")
