"""A study with `device: cuda` on a server that has the second device, from a command line that has no GPU."""

import json
from pathlib import Path

import pytest
import torch
from conftest import call, write_all
from second_device_python import create_python
from test_served_code import Server

import starling

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

pytestmark = pytest.mark.skipif(Path("/proc/driver/nvidia").exists(), reason="the command line must not have a GPU")

PLUG_IN = """
from torch import nn

def Net():
    return nn.Sequential(nn.Flatten(), nn.Linear(64, 16), nn.Dropout(0.2), nn.Linear(16, 10))
"""
SMALL = {
    "rounds": 2, "device": "cuda", "data": {"source": "digits", "train_samples": 40, "test_fraction": 0.02, "clients": 2},
    "participation": {"kind": "full"}, "local": {"steps": 2, "batch_size": 4, "learning_rate": 0.1},
}
# The CPU would reject this precision.
ARMS = {"module": SMALL, "built-in": {**SMALL, "model": {"kind": "mlp", "hidden": [8]}, "precision": "tf32"}}


@pytest.fixture
def server(folder):
    (folder / "net.py").write_text(PLUG_IN)
    write_all(folder, ARMS)
    server = Server()
    yield server
    if server.process is not None:
        server.stop()


def test_a_study_trains_on_the_gpu_of_a_server_with_the_hashes_of_submit_and_keeps_its_runs(folder, server):
    server.variables["STARLING_PYTHON"] = str(create_python(folder))
    server.start("net.py", "--device", "cuda")
    study = "run", "net.py", "module.yaml", "built-in.yaml", "--seeds", 1, "--measure", "test_loss", "--out", "study", "--json"
    code, output = call(*study, *server.options)
    assert code == 0, output

    runs = starling.Study(folder / "study").runs
    for arm in ARMS:
        [run] = runs[arm]
        assert "Second device" in json.dumps(run.manifest)
        assert server.finish(server.submit("net.py", f"{arm}.yaml"))["final_hash"] == run.hash

    experiments = server.request("")
    code, output = call(*study, *server.options)
    assert code == 0 and '"kept":2' in output and server.request("") == experiments, output


def test_a_study_is_rejected_where_it_would_train_without_a_gpu(folder, server):
    study = "run", "built-in.yaml", "--seeds", 2, "--out", "study"
    code, output = call(*study)
    assert code == 2 and "no NVIDIA driver" in output and not (folder / "study").exists(), output

    server.start("--device", "cpu")
    code, output = call(*study, *server.options)
    assert code == 2 and "device: this server runs on cpu" in output, output
