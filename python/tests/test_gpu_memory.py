"""The memory of the GPU decides the number of lanes, which changes no result."""

import re
from pathlib import Path

import pytest
import torch
from conftest import call, write_all
from lane_cases import IS_EXHAUSTIVE, experiment, train, write_inputs
from second_device_python import create_python

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

pytestmark = pytest.mark.skipif(Path("/proc/driver/nvidia").exists(), reason="a CUDA build of libtorch would take the GPU")

HIDDEN = 13_400 if IS_EXHAUSTIVE else 1340
VECTOR = 4 * (75 * HIDDEN + 10)
# Half of it holds three lanes.
DEVICE = 112 * VECTOR
RUNS = 20
LOGS_PEAK = """
import starling._gpu.gpu
operations = starling._gpu.gpu.Gpu.operations
def log_peak(*arguments):
    result = operations(*arguments)
    with open("peaks.log", "a") as file:
        print(os.getpid(), second_device.counts["peak_bytes"], file=file)
    return result
starling._gpu.gpu.Gpu.operations = log_peak
"""
SMALL = f"second_device.memory_limit = {DEVICE}\n{LOGS_PEAK}"
# The device claims to be large. Every worker finds it full as soon as it has more than two lanes.
SHARED = f"""
{LOGS_PEAK}
import starling._gpu.graph_lane as graph_lane
create = graph_lane.GraphLane.__init__
lanes = []
def create_and_fill(*arguments):
    create(*arguments)
    lanes.append(1)
    if len(lanes) > 2:
        FILL
graph_lane.GraphLane.__init__ = create_and_fill
"""


def fedspeed(clients=20, **keys):
    data = {"source": "digits", "train_samples": 4 * clients, "test_fraction": 0.02, "clients": clients}
    local = {"steps": 2, "batch_size": 4, "learning_rate": 0.01}
    return experiment(**{"rounds": 2, **keys}, data=data, model={"kind": "mlp", "hidden": [HIDDEN]}, algorithm={"name": "fedspeed"}, local=local)


def take_peaks(folder):
    """Returns the peak of each worker, in vectors."""
    peaks = dict(line.split() for line in (folder / "peaks.log").read_text().splitlines())
    (folder / "peaks.log").unlink()
    return [int(peak) / VECTOR for peak in peaks.values()]


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    return write_inputs(tmp_path_factory.mktemp("memory"))


@pytest.fixture(scope="module")
def unlimited(home):
    return train(home, {"unlimited": fedspeed()})["unlimited"]


def test_a_small_device_has_fewer_lanes(home, unlimited):
    run = train(home, {"few": fedspeed()}, SMALL)["few"]
    assert run.hash == unlimited.hash and "parallelism: 3\n" in (run.path / "experiment.yaml").read_text()
    assert take_peaks(home)[0] < DEVICE / VECTOR


@pytest.mark.exhaustive
def test_the_peak_grows_neither_with_clients_nor_with_runs(home):
    train(home, {"few": fedspeed()}, SMALL)
    [few] = take_peaks(home)
    train(home, {"many": fedspeed(clients=200, rounds=1)}, SMALL)
    [many] = take_peaks(home)
    code, output = call("run", "few.yaml", "--seeds", RUNS, "--out", "study", cwd=home, python=create_python(home, SMALL))
    assert code == 0, output
    [study] = take_peaks(home)
    # The threads' timing moves the peak by a few vectors. One more for each further client or run would not fit.
    assert max(many, study) < min(few + 16, DEVICE / VECTOR)


@pytest.mark.parametrize("fill", ["second_device.memory_limit = 0", "second_device.counts['failed_allocations'] += 1"], ids=["raised", "hidden"])
def test_a_run_that_runs_out_of_memory_continues_with_half_of_its_lanes(home, unlimited, fill):
    run = train(home, {"halved": fedspeed()}, SHARED.replace("FILL", fill))["halved"]
    assert run.hash == unlimited.hash and 2 <= len(take_peaks(home)) <= 3
    assert [int(number) for number in re.findall(r'"event":"round","round":(\d+)', run.output)] == list(run["round"]) == [1, 2]
    assert not re.search("nearly full|out of memory", run.output), run.output


def test_a_run_gives_up_when_one_lane_does_not_fit(home):
    python = create_python(home, f"second_device.memory_limit = {6 * VECTOR}")
    code, output = call("run", *write_all(home, {"full": fedspeed()}), cwd=home, python=python)
    assert code == 1 and "The GPU ran out of memory" in output and "local.batch_size" in output, output
