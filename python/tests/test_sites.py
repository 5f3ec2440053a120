"""Sites train and evaluate a task on a server that has none of its data."""

import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import call
from test_served_code import Server, succeed, wait_for

import starling

CLINIC = '''
import numpy as np
import torch
from torch import nn

import starling


class Clinic(starling.Task):
    def model(self):
        return nn.Sequential(nn.BatchNorm1d(2), nn.Linear(2, 2))

    def data(self, train):
        return [(torch.from_numpy(row[:2]), int(row[2])) for row in np.load("train.npy" if train else "test.npy")]

    def metrics(self, model, batch):
        return {"dose": batch[0][:, 0].mean()}
'''
MEAN = '''
import numpy as np

import starling


class Mean(starling.Client):
    def data(self, train):
        return open("values.txt").read().split()[::1 if train else -1]

    def parameters(self):
        return [np.zeros(1)]

    def fit(self, parameters, samples, config):
        return [np.array([np.mean([float(text) for text in samples])])], len(samples), {}

    def evaluate(self, parameters, samples, config):
        return 0.0, len(samples), {"value": parameters[0][0]}
'''
EXPERIMENT = """
rounds: 2
data: { source: external, %s, external_clients: 1 }
model: { %s }
local: { steps: 2, batch_size: 8, learning_rate: 0.3 }
algorithm: { name: fedavg }
federation: { share_model: true }
"""
MARKER = "RECORD-0042-POSITIVE"


@pytest.fixture
def server(folder):
    Path("site").mkdir()
    server = Server()
    yield server
    server.stop()


def join(server, *arguments):
    return call("join", *arguments, "--client-id", 0, "--state", "state", "--retry-seconds", 60, *server.options, cwd="site")


def read_tensors(path):
    content = path.read_bytes()
    start = 8 + int.from_bytes(content[:8], "little")
    tensors = {}
    for name, entry in json.loads(content[8:start]).items():
        if name != "__metadata__":
            values = np.frombuffer(content[start:][slice(*entry["data_offsets"])], {"F32": "<f4", "I64": "<i8"}[entry["dtype"]])
            tensors[name] = torch.tensor(values).reshape(entry["shape"])
    return tensors


def test_a_site_reports_the_metrics_of_the_model_that_it_takes_home(server):
    Path("clinic.py").write_text(CLINIC)
    Path("clinic.yaml").write_text(EXPERIMENT % ("features: 2, classes: 2", "kind: Clinic, buffers: { kind: personal }"))
    x = np.random.default_rng(1).normal(3, 2, (60, 2))
    rows = np.column_stack([x, x[:, 0] > 3]).astype(np.float32)
    np.save("site/train.npy", rows[:25])
    np.save("site/test.npy", rows[25:])
    server.start()
    name = server.submit("clinic.py", "clinic.yaml")

    code, output = join(server, "../clinic.py", "--evaluate")

    assert code == 0, output
    model = torch.nn.Sequential(torch.nn.BatchNorm1d(2), torch.nn.Linear(2, 2)).eval()
    model.load_state_dict(read_tensors(Path(f"site/state/{name}-0/model.safetensors")))
    assert model[0].num_batches_tracked == 4
    scores, labels = model(torch.tensor(rows[25:, :2])), torch.tensor(rows[25:, 2]).long()
    site, = json.loads(server.request(f"/{name}/sites"))
    metrics = {metric["name"]: metric["value"] for metric in site["evaluation"]["metrics"]}
    assert metrics["personal_accuracy"] == pytest.approx((scores.argmax(1) == labels).double().mean().item())
    assert metrics["personal_loss"] == pytest.approx(torch.nn.functional.cross_entropy(scores, labels).item(), rel=1e-5)
    assert metrics["dose"] == pytest.approx(x[25:, 0].mean(), rel=1e-5)


def test_the_text_of_an_exception_stays_at_the_site(server):
    Path("mean.py").write_text(MEAN)
    Path("site/values.txt").write_text(f"1 {MARKER}")
    server.start("mean.py")
    name = server.post("rounds: 1\ndata: { source: Mean, clients: 0, external_clients: 1 }\nmodel: { kind: Mean }\nalgorithm: { name: fedavg }")

    with ThreadPoolExecutor() as pool:
        joined = pool.submit(join, server, "../mean.py")
        error = wait_for(lambda: json.loads(server.request(f"/{name}/sites"))[0]["last_error"])
        server.request(f"/{name}/cancel", {})

    assert MARKER in joined.result()[1] and "ValueError" in error["message"]
    assert not [path for path in [Path("server.log"), *Path("served").rglob("*")] if path.is_file() and MARKER.encode() in path.read_bytes()]
    Path("site/values.txt").write_text("1 4")
    server.request(f"/{name}/resume", {})
    code, output = join(server, "../mean.py", "--evaluate")
    assert code == 0 and server.final_value(name) == 2.5, output


def test_a_follower_serves_a_study_that_is_not_repeated_when_it_is_resumed(server):
    Path("own.csv").write_text("y,dose\n0,-1\n1,1\n")
    Path("sites.yaml").write_text(EXPERIMENT % ("features: 1, classes: 2", "kind: linear, init: zeros"))
    server.start()
    study = ["run", "sites.yaml", "--seeds", 2, "--json", *server.options]

    with ThreadPoolExecutor() as pool:
        running = pool.submit(succeed, *study)
        while not running.done():
            starling.join(server.options[1], client=0, state="state", data="own.csv", test_data="own.csv", label="y", follow=True, retry_seconds=3)

    for output in running.result(), succeed(*study):
        compared, = (json.loads(line) for line in output.splitlines() if '"compared"' in line)
        assert (compared["measure"], compared["result"]) == ("test_accuracy", 1)
    assert len(list(Path("state").glob("*/model.safetensors"))) == len(json.loads(server.request(""))) == 2
