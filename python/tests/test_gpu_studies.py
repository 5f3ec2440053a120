"""`run --gpus`, on the two GPUs of the second device."""

import json
import os
from pathlib import Path

import pytest
import torch
from conftest import call, write_all
from second_device_python import create_python

import starling

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

pytestmark = pytest.mark.skipif(Path("/proc/driver/nvidia").exists(), reason="a CUDA build of libtorch would take the GPU")

PLUG_IN = """
import starling
import torch
from torch import nn

def Net():
    return nn.Sequential(nn.Flatten(), nn.Linear(64, 16), nn.Dropout(0.2), nn.Linear(16, 10))

class Work(starling.Task):
    def model(self):
        return Net()

    def data(self, train):
        digits = torch.Generator().manual_seed(int(train))
        return torch.utils.data.TensorDataset(torch.randn(24, 64, generator=digits), torch.arange(24) % 10)

class Halved(starling.Algorithm):
    device_tensors = True

    def client(self, f, x):
        return dict(dx=(f.train(x) - x) / 2)
"""
# Each worker that trains leaves a file. The files `other-model` and `full` change the second GPU and the first one.
HOOKS = """
from pathlib import Path

gpu = os.environ["CUDA_VISIBLE_DEVICES"]
if gpu == "1" and os.path.exists("other-model"):
    second_device.name = "Other device"
backward = second_device.torch.Tensor.backward
steps = []

def record_step(rows=None):
    steps.append(1)
    Path("workers", f"{gpu}-{os.getpid()}").touch()
    if len(steps) == 13 and os.path.exists("full"):
        second_device.memory_limit = 0

def record_backward(*arguments, **keys):
    record_step()
    return backward(*arguments, **keys)

second_device.torch.Tensor.backward = record_backward
second_device.watch_lanes(record_step)
"""
SMALL = {
    "rounds": 3, "device": "cuda", "parallelism": "auto", "data": {"source": "digits", "train_samples": 40, "test_fraction": 0.02, "clients": 2},
    "participation": {"kind": "full"}, "local": {"steps": 2, "batch_size": 4, "learning_rate": 0.1},
}
MLP = {**SMALL, "model": {"kind": "mlp", "hidden": [8]}}
ARMS = {
    "dropout": SMALL,
    "task": {**SMALL, "model": {"kind": "Work"}, "data": {"source": "Work", "clients": 2}},
    "python": {**SMALL, "model": {"kind": "Net", "cpu_backend": "python"}},
    "algorithm": {**MLP, "algorithm": {"name": "Halved"}},
    "built-in": MLP,
}


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("places")
    (folder / "net.py").write_text(PLUG_IN)
    write_all(folder, {**ARMS, "fedspeed": {**MLP, "algorithm": {"name": "fedspeed"}}})
    (folder / "workers").mkdir()
    create_python(folder, HOOKS)
    return folder


def run_study(home, out, *arguments):
    """Returns the exit code, the output, and the GPU of each worker that has trained. No such worker may be left."""
    code, output = call("run", *arguments, "--out", out, "--json", cwd=home, python=home / "python-with-second-device")
    workers = [path.name.split("-") for path in (home / "workers").iterdir()]
    for gpu, pid in workers:
        (home / "workers" / f"{gpu}-{pid}").unlink()
        state = Path(f"/proc/{pid}/stat")
        assert not state.exists() or state.read_text().split(")")[-1].split()[0] == "Z"
    return code, output, sorted(int(gpu) for gpu, _ in workers)


def read_results(folder):
    study = starling.Study(folder)
    return {arm: [run.hash for run in runs] for arm, runs in study.runs.items()}, (folder / "table.csv").read_text()


def count_kept(output):
    return next(event["kept"] for event in map(json.loads, filter(lambda line: line.startswith("{"), output.splitlines())) if "kept" in event)


def test_places_give_the_hashes_of_one_run_at_a_time_and_keep_its_runs(home):
    study = "net.py", *(f"{name}.yaml" for name in ARMS), "--seeds", 2
    code, output, gpus = run_study(home, "places", *study, "--gpus", "0,0,1")
    assert code == 0 and set(gpus) == {0, 1} and len(gpus) >= 3, output
    assert all("with vectors" in json.dumps(runs[0].manifest) for runs in starling.Study(home / "places").runs.values())

    code, output, _ = run_study(home, "plain", *study)
    assert code == 0 and read_results(home / "places") == read_results(home / "plain"), output

    code, output, _ = run_study(home, "plain", *study, "--gpus", "1")
    assert (code, count_kept(output)) == (0, 10), output


def test_a_study_without_memory_continues_with_a_shorter_list(home, monkeypatch):
    study = "built-in.yaml", "fedspeed.yaml", "--seeds", 2, "--set", "parallelism=1"
    (home / "full").touch()
    code, output, gpus = run_study(home, "short", *study, "--gpus", "1,1")
    (home / "full").unlink()
    assert (code, set(gpus)) == (1, {1}) and "2 runs share it. Repeat the study with a shorter list for --gpus" in output, output
    assert list((home / "short").glob("*/*/checkpoint/*"))

    code, output, gpus = run_study(home, "short", *study, "--gpus", "1")
    assert (code, gpus) == (0, [1]), output

    monkeypatch.chdir(home)
    monkeypatch.setattr("sys.executable", str(home / "python-with-second-device"))
    starling.study({"built-in": "built-in.yaml", "fedspeed": "fedspeed.yaml"}, seeds=2, out="three", gpus=[0, 0, 1])
    assert sorted(name[0] for name in os.listdir("workers")) == ["0", "0", "1"]
    assert read_results(home / "short") == read_results(home / "three")


@pytest.mark.parametrize("gpus, fault", [
    ("0,2", "--gpus: GPU 2 cannot be used; remove it from the list"),
    ("0,1", "(GPU 0 is Second device, CUDA None; GPU 1 is Other device, CUDA None); list GPUs of one model"),
])
def test_unusable_gpus_are_rejected_before_anything_is_written(home, gpus, fault):
    (home / "other-model").touch()
    code, output, _ = run_study(home, "rejected", "built-in.yaml", "--seeds", 2, "--gpus", gpus)
    (home / "other-model").unlink()
    assert code == 2 and fault in output and not (home / "rejected").exists(), output


@pytest.mark.parametrize("gpus", ["0,1", 2, []])
def test_python_needs_a_list_of_indices(gpus):
    with pytest.raises(TypeError, match="gpus: expected a list"):
        starling.study({"a": {}}, gpus=gpus)
