"""The operators and transfers of built-in networks, counted on the second device, and the notes on a GPU."""

import json
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import call, write_all
from second_device_python import create_python

import starling

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

pytestmark = pytest.mark.skipif(Path("/proc/driver/nvidia").exists(), reason="a CUDA build of libtorch would take the GPU")

LENET_PARAMETERS = 15_031
# Logs the counters at each forward pass, in a file for each run. An allocation seems to fail during the last run.
HOOKS = f"""
import glob
import json
import starling._gpu.gpu
import starling._model.network

forward = starling._model.network.Network.forward

def log_forward(network, inputs):
    counts = dict(second_device.counts, is_training=network.module.training, models=second_device.transferred[{LENET_PARAMETERS}])
    with open(f"{{len(glob.glob('runs/*/*/manifest.json'))}}.log", "a") as file:
        print(json.dumps(counts), file=file)
    return forward(network, inputs)

starling._model.network.Network.forward = log_forward
starling._gpu.gpu.count_failed_allocations = lambda device: int(os.path.exists("4.log"))
"""
NODES = 3


def experiment(kind, clients, samples, **keys):
    return {
        "rounds": 1, "device": "cuda", "data": {"source": "npz", "path": "images.npz", "clients": clients, "train_samples": samples},
        "model": kind, "participation": {"kind": "full"}, "local": {"steps": 6, "batch_size": 2, "learning_rate": 0.01}, **keys,
    }


EXPERIMENTS = {
    "resnet": experiment({"kind": "resnet18", "stem": "pooled"}, 1, 192),
    "ring": experiment({"kind": "lenet5"}, NODES, 768, rounds=2, algorithm={"name": "dfedsam"}, topology={"kind": "ring"}),
    "fedspeed": experiment({"kind": "lenet5"}, 1, 768, algorithm={"name": "fedspeed"}),
    "full": experiment({"kind": "lenet5"}, 1, 8),
}


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    home = tmp_path_factory.mktemp("operators")
    images = np.random.default_rng(1).normal(size=(770, 1, 16, 16)).astype(np.float32)
    np.savez(home / "images.npz", X=images[:768], y=np.arange(768) % 3, test_X=images[768:], test_y=np.arange(2))
    code, output = call("run", *write_all(home, EXPERIMENTS), "--json", cwd=home, python=create_python(home, HOOKS))
    assert code == 0, output
    events = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    started, finished = ([event for event in events if event["event"] == kind] for kind in ("started", "finished"))
    runs = {name: starling.load(end["directory"]) for name, end in zip(EXPERIMENTS, finished)}
    for number, (run, start) in enumerate(zip(runs.values(), started), 1):
        passes = [json.loads(line) for line in (home / f"{number}.log").read_text().splitlines()]
        run.steps = [counts for counts in passes if counts["is_training"]]
        run.pieces = [counts for counts in passes if not counts["is_training"]]
        run.notes = start.get("notes", [])
        run.output = output
    return runs


def count_between(before, after, *counters):
    return [after.get(counter, 0) - before.get(counter, 0) for counter in counters]


# No check for hidden state falls on the fifth step.
def test_a_step_of_resnet18_has_few_operators_and_no_wait(runs):
    operations, *waits = count_between(*runs["resnet"].steps[4:6], "operations", "downloads", "scalar_reads")
    assert 164 < operations <= 190 and waits == [0, 0], operations


def test_a_piece_of_an_evaluation_uploads_only_its_samples_and_waits_once(runs):
    counters = "operations", "uploads", "downloads", "scalar_reads", "round_trips"
    operations, *transfers = count_between(*runs["resnet"].pieces[:2], *counters)
    assert 68 < operations <= 80 and transfers == [2, 1, 0, 1], operations


@pytest.mark.parametrize("name", ["ring", "fedspeed"])
def test_both_gradients_of_a_sam_step_share_one_upload(runs, name):
    steps = runs[name].steps
    assert count_between(steps[4], steps[5], "uploads") == [0]
    assert count_between(steps[4], steps[6], "uploads") == [2]


def test_a_gossip_evaluation_uploads_the_mean_once_and_downloads_each_node_twice(runs):
    pieces = runs["ring"].pieces
    # The three pieces of the training samples are followed by the test samples, and those by each node's accuracy.
    assert count_between(pieces[0], pieces[3], "models") == [0]
    assert count_between(pieces[3], pieces[4], "models") == [NODES * 4 * LENET_PARAMETERS]


def test_only_a_small_model_is_advised_to_use_the_cpu(runs):
    advised = {name: sum("device: cpu is probably faster" in note for note in run.notes) for name, run in runs.items()}
    assert advised == {"resnet": 0, "ring": 1, "fedspeed": 1, "full": 1}
    assert "probably faster" not in json.dumps(runs["ring"].manifest)


def test_a_failed_allocation_in_a_successful_call_is_noted(runs):
    assert runs["full"].output.count("note: The GPU was nearly full") == 1
