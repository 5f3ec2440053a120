"""What crosses the bus between two rounds with lanes, counted on the second device."""

import json
from pathlib import Path

import pytest
import torch
from lane_cases import ALGORITHMS, CLIENTS, MODELS, experiment, train, write_inputs

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

pytestmark = pytest.mark.skipif(Path("/proc/driver/nvidia").exists(), reason="a CUDA build of libtorch would take the GPU")

ROUNDS = 5
# The parameters of the MLPs, and of the module with BatchNorm without and with its buffers. No batch has so many numbers.
LENGTHS = [64 * 12 + 12 + 12 * 10 + 10, 1242, 1242 + 33]
# In each round, one evaluation has more than the 36 test samples: that of the training samples.
LOGS_EVALUATIONS = f"""
import glob
import json
import starling._gpu.graph_lane as graph_lane
compute = graph_lane.GraphLane.compute_scores
def log_evaluation(lane, x, place, rows, *others):
    models = sum(second_device.transferred[length] for length in {LENGTHS})
    with open(f"{{len(glob.glob('runs/*/*/manifest.json'))}}.log", "a") as file:
        print(json.dumps(dict(second_device.counts, rows=rows, models=models)), file=file)
    compute(lane, x, place, rows, *others)
graph_lane.GraphLane.compute_scores = log_evaluation
"""
TWELVE_STEPS = {"steps": 12, "batch_size": 4, "learning_rate": 0.01}
COMPLETE = dict(algorithm={"name": "dfedavg"}, topology={"kind": "complete"})
# The keys, and the most round trips for each client and round.
CASES = {
    "fedavg": (ALGORITHMS["fedavg"], 4.5),
    "fedau": (ALGORITHMS["fedau"], 4.5),
    "fedspeed": (ALGORITHMS["fedspeed"], 17.7),
    "dfedsam": (ALGORITHMS["dfedsam"], 17),
    "onebit": ({**ALGORITHMS["onebit"], "algorithm": {"name": "onebit_adam", "warmup_rounds": 1}}, 10.3),
    "econtrol": (ALGORITHMS["econtrol"], 6.7),
    "dropout": (dict(model={"kind": "Dropping"}), 4.5),
    # The engine reads and averages BatchNorm's statistics on the host.
    "normed": (MODELS["module"], 7),
    "normed-ring": ({**MODELS["module"], **ALGORITHMS["dfedsam"]}, 30),
    "complete": ({**COMPLETE, "data": {"source": "digits", "train_samples": 256, "test_fraction": 0.02, "clients": 64}}, 5),
}


@pytest.fixture(scope="module")
def rounds(tmp_path_factory):
    """For each case, the increase of the counters in each round but the first."""
    home = write_inputs(tmp_path_factory.mktemp("traffic"))
    # With several threads, their waits share round trips.
    shared = {"local": TWELVE_STEPS, "rounds": ROUNDS, "parallelism": 1}
    train(home, {name: experiment(**{**shared, **keys}) for name, (keys, _) in CASES.items()}, LOGS_EVALUATIONS)
    increases = {}
    for number, name in enumerate(CASES, 1):
        evaluations = [json.loads(line) for line in (home / f"{number}.log").read_text().splitlines()]
        ends = [counts for counts in evaluations if counts["rows"] > 36]
        increases[name] = [{key: after[key] - before.get(key, 0) for key in after} for before, after in zip(ends, ends[1:])]
    return increases


# The first round also writes a checkpoint, and on a slow machine a later one writes interim results.
@pytest.mark.parametrize("name", CASES)
def test_no_vector_of_the_model_crosses_the_bus_and_round_trips_are_few(rounds, name):
    keys, most = CASES[name]
    clients = keys.get("data", {}).get("clients", CLIENTS)
    round_trips = min(increase["round_trips"] for increase in rounds[name]) / clients
    assert min(increase["models"] for increase in rounds[name]) == 0
    assert all(increase["uploads"] > 0 for increase in rounds[name])
    assert round_trips <= most
