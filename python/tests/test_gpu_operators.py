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
# Logs the counters at each gradient and each piece of an evaluation, in a file for each run. An allocation seems to fail during the last run.
HOOKS = f"""
import glob
import json
import starling._gpu.gpu
import starling._gpu.graph_lane as graph_lane

compute_scores = graph_lane.GraphLane.compute_scores

def log_pass(is_training):
    counts = dict(second_device.counts, is_training=is_training, models=second_device.transferred[{LENET_PARAMETERS}])
    with open(f"{{len(glob.glob('runs/*/*/manifest.json'))}}.log", "a") as file:
        print(json.dumps(counts), file=file)

def log_piece(*arguments):
    log_pass(is_training=False)
    compute_scores(*arguments)

second_device.watch_lanes(lambda rows: log_pass(is_training=True))
graph_lane.GraphLane.compute_scores = log_piece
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
    finished = [event for event in events if event["event"] == "finished"]
    runs = {name: starling.load(end["directory"]) for name, end in zip(EXPERIMENTS, finished)}
    for number, run in enumerate(runs.values(), 1):
        passes = [json.loads(line) for line in (home / f"{number}.log").read_text().splitlines()]
        run.steps = [counts for counts in passes if counts["is_training"]]
        run.pieces = [counts for counts in passes if not counts["is_training"]]
        run.output = output
    return runs


def count_between(before, after, *counters):
    return [after.get(counter, 0) - before.get(counter, 0) for counter in counters]


def test_a_step_of_resnet18_is_one_replay_and_a_few_operators_without_a_wait(runs):
    operations, *others = count_between(*runs["resnet"].steps[4:6], "operations", "replays", "downloads", "scalar_reads")
    assert 0 < operations <= 12 and others == [1, 0, 0], operations


def test_a_piece_of_an_evaluation_uploads_only_its_samples_and_waits_once(runs):
    counters = "uploads", "downloads", "scalar_reads", "round_trips"
    assert count_between(*runs["resnet"].pieces[:2], *counters) == [1, 1, 0, 1]


@pytest.mark.parametrize("name", ["ring", "fedspeed"])
def test_both_gradients_of_a_sam_step_share_one_upload(runs, name):
    steps = runs[name].steps
    assert count_between(steps[5], steps[6], "uploads") == [0]
    assert count_between(steps[4], steps[6], "uploads") == [1]


def test_a_gossip_evaluation_moves_no_model(runs):
    pieces = runs["ring"].pieces
    # The training samples are followed by the test samples, and those by each node's accuracy.
    assert count_between(runs["ring"].steps[0], pieces[1 + NODES], "models") == [0]


def test_a_failed_allocation_in_a_successful_call_is_noted(runs):
    assert runs["full"].output.count("note: The GPU was nearly full") == 1
