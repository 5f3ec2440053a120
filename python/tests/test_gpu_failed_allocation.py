"""Runs on a worker whose GPU has been too full for an allocation. The second device stands in for the GPU."""

import json
from pathlib import Path

import pytest
import torch
from conftest import ORDINARY_WORKERS, call, write_all
from lane_cases import WITHOUT_LANES
from second_device_python import create_python
from test_served_code import Server, wait_for

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

pytestmark = pytest.mark.skipif(Path("/proc/driver/nvidia").exists(), reason="a CUDA build of libtorch would take the GPU")

NOTE = "The GPU was nearly full"
# The file `full` makes an allocation fail in the next step with three samples. With the file `fatal`, that step fails too.
HOOKS = """
import time
import starling._gpu.gpu
import starling._model.network
failures = []
def watch_step(rows):
    with open("workers.log", "a") as file:
        print(os.getpid(), rows, file=file)
    if os.path.exists("full") and rows == 3:
        os.remove("full")
        failures.append(1)
        if os.path.exists("fatal"):
            raise MemoryError("too full")
    if os.path.exists("slow"):
        time.sleep(0.3)
def watch_call(network, inputs, *arguments, gradient=starling._model.network.Network.gradient):
    watch_step(len(inputs))
    return gradient(network, inputs, *arguments)
second_device.watch_lanes(watch_step)
starling._model.network.Network.gradient = watch_call
starling._gpu.gpu.count_failed_allocations = lambda device: len(failures)
"""


def experiment(batch_size, rounds=2):
    return {
        "rounds": rounds, "device": "cuda", "data": {"source": "digits", "train_samples": 40, "clients": 1}, "model": {"kind": "linear"},
        "participation": {"kind": "full"}, "local": {"steps": 1, "batch_size": batch_size, "learning_rate": 0.1}, "algorithm": {"name": "fedavg"},
    }


def list_workers(batch_size):
    steps = [line.split() for line in Path("workers.log").read_text().splitlines()]
    return {worker for worker, size in steps if size == str(batch_size)}


def test_a_study_records_the_finding_and_replaces_the_worker(folder):
    (folder / "full").touch()
    code, output = call("run", *write_all(folder, {"a": experiment(3)}), "--seeds", 2, "--out", "study", python=create_python(folder, HOOKS))
    assert code == 0, output
    manifests = [json.loads(path.read_text()) for path in folder.glob("study/**/manifest.json")]
    assert sorted(NOTE in json.dumps(manifest["findings"]) for manifest in manifests) == [False, True]
    assert NOTE in (folder / "study" / "table.txt").read_text()
    assert len(list_workers(3)) == 2


@pytest.mark.parametrize("does_step_fail", [False, True])
def test_a_silo_marks_the_running_experiments_and_gives_the_next_a_new_worker(folder, monkeypatch, does_step_fail):
    # A step that fails in a lane ends its worker, which test_gpu_silos.py covers.
    monkeypatch.setitem(ORDINARY_WORKERS, "STARLING_PYTHON", str(create_python(folder, HOOKS + (WITHOUT_LANES if does_step_fail else ""))))
    if does_step_fail:
        (folder / "fatal").touch()
    server = Server(**ORDINARY_WORKERS)
    server.start("--device", "cuda")
    try:
        (folder / "slow").touch()
        running = [server.post(json.dumps(experiment(size, rounds=200))) for size in (8, 3)]
        wait_for(lambda: all(server.status(name)["rounds_done"] > 0 for name in running))
        (folder / "full").touch()
        wait_for(lambda: not (folder / "full").exists())
        done = server.status(running[0])["rounds_done"]
        wait_for(lambda: server.status(running[0])["rounds_done"] > done + 1)
        later = server.post(json.dumps(experiment(5)))
        wait_for(lambda: "waits for a new worker" in server.status(later)["message"])
        (folder / "slow").unlink()

        server.finish(later)
        assert NOTE not in server.request(f"/{later}/files/manifest.json")
        assert list_workers(5).isdisjoint(list_workers(8)) and len(list_workers(8) | list_workers(3)) == 1
        assert server.status(running[1])["state"] == ("failed" if does_step_fail else "complete")
        for name in running[:1 if does_step_fail else 2]:
            assert NOTE in server.request(f"/{name}/files/manifest.json")
    finally:
        server.stop()
