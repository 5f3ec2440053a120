"""Results do not depend on lanes or replays, and a GPU that cannot have them gives the same results more slowly."""

import json
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import call, write_all
from lane_cases import (
    ALL_CASES, CASES, FEW_CASES, IS_EXHAUSTIVE, SHUFFLED, WITHOUT_LANES, WITHOUT_REPLAYS, experiment, list_hashes, train, write_inputs,
)
from second_device_python import create_python

import starling

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

pytestmark = pytest.mark.skipif(Path("/proc/driver/nvidia").exists(), reason="a CUDA build of libtorch would take the GPU")

RECORDS_LANES = """
import json
import starling._gpu.operation_queue
select = starling._gpu.operation_queue.OperationQueue._select
lanes = set()
def record(queue, lane, owner):
    lanes.add(lane)
    with open("lanes.json", "w") as file:
        json.dump(dict(second_device.counts, lanes=len(lanes)), file)
    select(queue, lane, owner)
starling._gpu.operation_queue.OperationQueue._select = record
"""
# The first replay of each graph is the one that is compared with its step.
LATER_REPLAYS_DIFFER = """
replay = second_device.Graph.replay
def replay_wrongly(graph):
    second_device.faults = {"replay"} if hasattr(graph, "has_run") else set()
    graph.has_run = True
    replay(graph)
second_device.Graph.replay = replay_wrongly
"""
# Logs the flags of PyTorch in each eager step of a lane.
RECORDS_FLAGS = """
import torch
import starling._gpu.graph_passes as passes
compute = passes.GraphPasses.compute_gradient
def record(*arguments):
    with open("flags.log", "a") as file:
        print(torch.get_float32_matmul_precision(), torch.backends.cudnn.allow_tf32, file=file)
    return compute(*arguments)
passes.GraphPasses.compute_gradient = record
"""
# Each client's steps fill the lane's pinned memory more than twice.
LONG = experiment(rounds=1, data={"source": "digits", "clients": 2}, local={"steps": 12, "batch_size": 400, "learning_rate": 0.05})


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    return write_inputs(tmp_path_factory.mktemp("lanes"))


@pytest.fixture(scope="module")
def runs(home):
    runs = train(home, {**CASES, "long": LONG}, RECORDS_LANES)
    counts = json.loads((home / "lanes.json").read_text())
    assert counts["lanes"] > 3 and counts["replays"] > 3 * counts["captures"] > 0, counts
    return runs


def test_the_defaults_use_eight_lanes_and_have_no_note(runs):
    for run in runs.values():
        assert "parallelism: 8\n" in (run.path / "experiment.yaml").read_text()
        assert run.manifest["kernel_signature"]["torch"].endswith("; lanes")
    assert "note:" not in runs["fedavg"].output


@pytest.mark.parametrize("code, keys", [("", {"parallelism": 1}), (WITHOUT_REPLAYS, {}), (SHUFFLED, {})], ids=["one", "eager", "shuffled"])
def test_the_hash_depends_neither_on_lanes_nor_on_replays(home, runs, code, keys):
    cases = {**CASES, "long": LONG} if IS_EXHAUSTIVE or code == SHUFFLED else FEW_CASES
    others = train(home, {name: {**case, **keys} for name, case in cases.items()}, code)
    assert list_hashes(others) == {name: runs[name].hash for name in cases}
    for name, run in others.items():
        assert list(runs[name]["test_loss"]) == list(run["test_loss"])
    assert ("they have not been tested with PyTorch 2.12 to 2.14" in others["dfedsam"].output) == (code == WITHOUT_REPLAYS)
    assert "A client gave other bits" not in others["dfedsam"].output


def test_shuffled_lanes_notice_missing_waits(home, runs):
    python = create_python(home, "import lazy_lanes; lazy_lanes.install(seed=1, ignores_waits=True)")
    code, output = call("run", "fedspeed.yaml", cwd=home, python=python)
    assert code != 0 or runs["fedspeed"].hash not in output


def test_an_old_pytorch_trains_one_client_at_a_time_to_the_same_hash(home, runs):
    built_in = {name: case for name, case in CASES.items() if case["model"]["kind"] not in ("Net", "Work")}
    others = train(home, {**built_in, "module": ALL_CASES["module-fedspeed"]}, WITHOUT_LANES)
    assert "Net runs in Python, because lanes need PyTorch 2.10 or later" in others.pop("module").output
    assert list_hashes(others) == {name: runs[name].hash for name in built_in}
    assert "parallelism: 1\n" in (others["fedavg"].path / "experiment.yaml").read_text()


@pytest.mark.parametrize("name", FEW_CASES)
def test_a_resumed_run_needs_no_plug_in_and_has_the_same_hash(home, runs, name):
    rounds = CASES[name]["rounds"]
    [shorter] = train(home, {"shorter": {**CASES[name], "rounds": rounds - 1}}).values()
    plug_in = ["net.py"] if name.startswith("task") else []
    code, output = call("resume", *plug_in, shorter.path, "--rounds", rounds, cwd=home, python=create_python(home))
    assert code == 0 and starling.load(shorter.path).hash == runs[name].hash, output
    assert "mixed_kernels" not in starling.load(shorter.path).manifest


def test_a_study_has_the_same_hashes(home, runs):
    files = write_all(home, FEW_CASES)
    code, output = call("run", "net.py", *files, "--seeds", 1, "--out", "study", cwd=home, python=create_python(home))
    assert code == 0, output
    assert {name: run.hash for name, [run] in starling.Study(home / "study").runs.items()} == {name: runs[name].hash for name in FEW_CASES}


@pytest.mark.parametrize("code, note", [
    ("second_device.faults.add('capture')", "their capture failed (CUDA error: operation failed"),
    ("second_device.faults.add('replay')", "a replay gave other bits than its step"),
    ("second_device.faults.add('pinning')", "The driver cannot pin shared memory"),
    (LATER_REPLAYS_DIFFER, "A client gave other bits when this GPU trained it alone"),
], ids=["capture", "replay", "pinning", "later-replay"])
def test_a_fault_of_the_gpu_gives_the_right_result_and_a_note(home, runs, code, note):
    for name, run in train(home, FEW_CASES, code).items():
        assert run.hash == runs[name].hash
        assert list(run["gradients"]) == list(runs[name]["gradients"])
        assert note in json.dumps(run.manifest["findings"])


def test_sgd_equals_a_plain_pytorch_loop(home):
    x = torch.randn(12, 64, generator=torch.Generator().manual_seed(0))
    y = torch.arange(12) % 10
    np.savez(home / "rows.npz", X=x.numpy(), y=y.numpy(), test_X=-x.numpy(), test_y=y.numpy())
    keys = dict(rounds=1, data={"source": "npz", "path": "rows.npz", "clients": 1, "normalise": False}, model={"kind": "Net", "p": 0})
    local = {"steps": 5, "batch_size": "full", "weight_decay": 0.01}
    runs = train(home, {
        "start": experiment(**keys, local={**local, "learning_rate": 1e-30}),
        "trained": experiment(**keys, local={**local, "learning_rate": 0.1}),
        "cumulative": experiment(**{**keys, "model": {"kind": "Net", "p": 0, "momentum": 0}}, local={**local, "learning_rate": 0.1}),
    })
    assert "BatchNorm with momentum=None" in json.dumps(runs["cumulative"].manifest["findings"])

    for name, momentum in ("trained", 0.1), ("cumulative", None):
        plug_in = {}
        exec((home / "net.py").read_text(), plug_in)
        model = plug_in["Net"](p=0, momentum=momentum)
        model.load_state_dict({key: torch.tensor(runs["start"].parameters[key]) for key, _ in model.named_parameters()}, strict=False)
        optimizer = torch.optim.SGD(model.parameters(), 0.1, weight_decay=0.01)
        for _ in range(5):
            optimizer.zero_grad()
            torch.nn.functional.cross_entropy(model(x)[0], y).backward()
            optimizer.step()
        for key, values in runs[name].parameters.items():
            assert values == pytest.approx(model.state_dict()[key].numpy(), abs=2e-6), key
        assert "; lanes" in json.dumps(runs[name].manifest)


def test_the_calls_that_lanes_leave_to_the_module_give_the_results_of_the_cpu(home):
    module = {"kind": "Net", "p": 0}
    features = {
        "moon": dict(model=module, algorithm={"name": "moon"}),
        "ditto": dict(model=module, algorithm={"name": "ditto", "personal_learning_rate": 0.05}, evaluation={"client_test_fraction": 0.25}),
        "frozen": dict(model={**module, "buffers": {"freeze_after": 1}}, evaluation={"metrics": ["sharpness"]}),
    }
    runs = train(home, {
        f"{name}-{device}": experiment(**keys, rounds=2, device=device) for name, keys in features.items() for device in ("cpu", "cuda")})
    for name in features:
        on_cpu, on_gpu = runs[f"{name}-cpu"], runs[f"{name}-cuda"]
        assert "; lanes" in json.dumps(on_gpu.manifest)
        for key, values in on_cpu.parameters.items():
            assert on_gpu.parameters[key] == pytest.approx(values, abs=1e-4), key
    assert runs["ditto-cuda"]["personal_accuracy"][-1] == runs["ditto-cpu"]["personal_accuracy"][-1]


def test_a_lane_without_a_precision_does_not_take_that_of_an_earlier_run(home):
    train(home, {"tf32": experiment(rounds=1, precision="tf32"), "plain": experiment(rounds=1)}, RECORDS_FLAGS)
    assert list(dict.fromkeys((home / "flags.log").read_text().splitlines())) == ["high True", "highest True"]


def test_a_loss_that_is_not_finite_names_the_client_and_step_that_have_its_sample(home):
    x = np.ones((48, 4), np.float32)
    x[30] = 3e38
    np.savez(home / "overflow.npz", X=x, y=np.arange(48) % 2, test_X=np.zeros((2, 4), np.float32), test_y=np.arange(2))
    data = {"source": "npz", "path": "overflow.npz", "clients": 3, "normalise": False}
    keys = dict(data=data, model={"kind": "linear", "loss": "half_squared_error"}, local={"steps": 8, "batch_size": 2, "learning_rate": 0.01})
    errors = []
    for worker in "", WITHOUT_LANES:
        code, output = call("run", *write_all(home, {"overflow": experiment(**keys)}), cwd=home, python=create_python(home, worker))
        assert code == 3, output
        errors.append(output[output.index("the loss of client"):output.index(" is not finite")])
    assert errors == ["the loss of client 1, round 1, step 6"] * 2


@pytest.mark.parametrize("keys, row", [
    (dict(model={"kind": "Net"}), "a layer graph in 8 lanes"),
    (dict(model={"kind": "Net", "cpu_backend": "python"}), "one client at a time, because the model runs in Python"),
    (dict(device="cuda:0,cuda:1"), "one client at a time, because the vectors stay on the host"),
])
def test_plan_says_which_path_a_model_takes(home, keys, row):
    code, output = call("plan", "net.py", *write_all(home, {"planned": experiment(**keys)}), cwd=home, python=create_python(home))
    assert code == 0 and row in " ".join(output.split()), output
