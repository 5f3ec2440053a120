"""Built-in models on the GPU of a Python worker, for which the second device stands in, and the errors when no GPU can be used."""

import json
import re
import sys
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import ORDINARY_WORKERS, call, write_all
from second_device_python import create_python
from test_served_code import Server, wait_for

import starling

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

pytestmark = pytest.mark.skipif(Path("/proc/driver/nvidia").exists(), reason="a CUDA build of libtorch would take the GPU")

MODELS = {
    "linear": {"kind": "linear", "bias": False},
    "mlp": {"kind": "mlp", "hidden": [7, 5]},
    "cnn": {"kind": "cnn"},
    "lenet5": {"kind": "lenet5"},
    "resnet18": {"kind": "resnet18", "stem": "pooled"},
    "resnet18-gn": {"kind": "resnet18-gn", "stem": "pooled"},
    "frozen": {"kind": "resnet18", "buffers": {"kind": "frozen"}},
}
LOCAL = {"steps": 2, "batch_size": 8, "learning_rate": 0.1}
FEATURES = {
    "fedspeed": dict(algorithm={"name": "fedspeed"}),
    "moon": dict(algorithm={"name": "moon"}),
    "personal": dict(model={**MODELS["mlp"], "parts": {"personal": "4.*"}}),
    "adversarial": dict(local={**LOCAL, "adversarial": {"radius": 0.1, "steps": 1, "step": 0.1}}),
}
# A run with one lane trains its first client twice, so this is the first step of round 3.
FILLS_MEMORY = """
calls = []
def fill_memory(rows):
    calls.append(1)
    if len(calls) == 11:
        second_device.memory_limit = 0
second_device.watch_lanes(fill_memory)
"""
RECORDS_PEAK = """
import starling._gpu.gpu
operations = starling._gpu.gpu.Gpu.operations
def record_peak(*arguments):
    result = operations(*arguments)
    with open("peak.txt", "w") as file:
        file.write(str(second_device.counts["peak_bytes"]))
    return result
starling._gpu.gpu.Gpu.operations = record_peak
"""
FAILS_ON_THREE_SAMPLES = """
import time
def fail_or_wait(rows):
    if rows == 3:
        second_device.fail()
    if os.path.exists("slow"):
        time.sleep(0.2)
second_device.watch_lanes(fail_or_wait)
"""


def experiment(device, **keys):
    return {
        "rounds": 2, "device": device, "parallelism": "auto", "data": {"source": "digits", "train_samples": 40, "clients": 2},
        "model": MODELS["mlp"], "participation": {"kind": "full"}, "local": LOCAL, **keys,
    }


# With one client and one step, the model moves by the learning rate times the gradient.
def single_step(model, device, rate=1):
    data = {"source": "npz", "path": "images.npz", "clients": 1}
    return experiment(device, rounds=1, model=model, data=data, local={"steps": 1, "batch_size": 8, "learning_rate": rate})


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("routes")
    images = np.random.default_rng(1).normal(size=(10, 2, 18, 16)).astype(np.float32)
    np.savez(folder / "images.npz", X=images[:8], y=np.arange(8) % 3, test_X=images[8:], test_y=np.arange(2))
    return folder


@pytest.fixture(scope="module")
def python(home):
    return create_python(home)


@pytest.fixture(scope="module")
def runs(home, python):
    experiments = {
        **{f"{name}-{device}": single_step(model, device) for name, model in MODELS.items() for device in ("cpu", "cuda")},
        **{f"{name}-twice": single_step(model, "cpu", rate=2) for name, model in MODELS.items()},
        **{f"{name}-{device}": experiment(device, **keys) for name, keys in FEATURES.items() for device in ("cpu", "cuda")},
        "longer": experiment("cuda", rounds=4),
        "two": experiment("cuda:0,cuda:1", rounds=4),
    }
    code, output = call("run", *write_all(home, experiments), "--json", cwd=home, python=python)
    assert code == 0, output
    events = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    finished = [starling.load(event["directory"]) for event in events if event["event"] == "finished"]
    return dict(zip(experiments, finished))


def flatten(run, are_statistics=False):
    arrays = [values.ravel() for name, values in run.parameters.items() if bool(re.search("running|tracked", name)) == are_statistics]
    return np.concatenate(arrays or [np.zeros(1)])


@pytest.mark.parametrize("name", MODELS)
def test_the_gradient_is_that_of_the_native_kernels(runs, name):
    native, on_gpu = runs[f"{name}-cpu"], runs[f"{name}-cuda"]
    gradient = flatten(native) - flatten(runs[f"{name}-twice"])
    assert np.linalg.norm(flatten(on_gpu) - flatten(native)) < 1e-3 * np.linalg.norm(gradient)
    assert flatten(on_gpu, are_statistics=True) == pytest.approx(flatten(native, are_statistics=True), rel=1e-3, abs=1e-4)
    assert re.fullmatch("python .*Second device.*", on_gpu.manifest["kernel_signature"]["torch"]) and "program" not in on_gpu.manifest


@pytest.mark.parametrize("name", FEATURES)
def test_a_run_gives_the_results_of_the_cpu(runs, name):
    on_cpu, on_gpu = runs[f"{name}-cpu"], runs[f"{name}-cuda"]
    assert flatten(on_gpu) == pytest.approx(flatten(on_cpu), abs=1e-5)
    assert on_gpu["test_loss"] == pytest.approx(on_cpu["test_loss"], rel=1e-5)


def test_one_gpu_gets_eight_threads_and_each_of_several_gets_one(runs):
    assert runs["two"].hash == runs["longer"].hash
    for name, lines in ("longer", "cuda:0\"?\nparallelism: 8\n"), ("two", "cuda:1\"\nparallelism: 2\n"):
        assert re.search(lines, (runs[name].path / "experiment.yaml").read_text())


def test_a_run_without_gpu_memory_names_the_settings_and_resumes_on_its_backend(folder, runs, python):
    file = write_all(folder, {"full": experiment("cuda", rounds=4, parallelism=1, output={"checkpoint_seconds": 0})})
    code, output = call("run", *file, python=create_python(folder, FILLS_MEMORY))
    assert code == 1 and "GPU ran out of memory" in output and "local.batch_size" in output and "max_memory" in output, output
    (directory,) = (folder / "runs" / "full").glob("2*")
    assert len(starling.load(directory)["round"]) == 2

    code, output = call("resume", directory, python=python)
    assert code == 0 and starling.load(directory).hash == runs["longer"].hash, output
    assert "mixed_kernels" not in starling.load(directory).manifest

    manifest = directory / "manifest.json"
    manifest.write_text(manifest.read_text().replace('"torch": "python', '"torch": "x64; libtorch'))
    code, output = call("verify", directory, python=python)
    assert code == 2 and "the run started on libtorch" in output, output


def test_max_memory_limits_the_states_of_the_current_round(folder):
    vector = 4 * (64 * 1000 + 1000 + 1000 * 10 + 10)
    keys = dict(model={"kind": "mlp", "hidden": [1000]}, algorithm={"name": "fedspeed"}, max_memory="2MB", rounds=1, parallelism=1)
    data = {"source": "digits", "train_samples": 200, "clients": 50}
    file = write_all(folder, {"states": experiment("cuda", data=data, local={**LOCAL, "steps": 1}, **keys)})
    code, output = call("run", *file, python=create_python(folder, RECORDS_PEAK))
    assert code == 0, output
    assert 4 * vector < int((folder / "peak.txt").read_text()) < 45 * vector


@pytest.mark.parametrize("version, cause", [
    (None, "was built without CUDA; install a CUDA build"),
    ("13.0", "finds no such GPU; check nvidia-smi"),
])
def test_a_gpu_that_cannot_be_used_is_an_error_with_its_cause(folder, version, cause):
    python = create_python(folder, f"import importlib, starling._gpu.gpu as gpu, torch; importlib.reload(gpu); torch.version.cuda = {version!r}")
    code, output = call("run", *write_all(folder, {"a": experiment("cuda")}), python=python)
    assert code == 2 and "device: 'cuda:0' is not available: PyTorch" in output and cause in output, output
    assert output.startswith("error: ") and "no NVIDIA driver" in output.splitlines()[0], output
    assert "libtorch" not in output and not (folder / "runs").exists()


def test_a_library_that_does_not_load_is_named(folder, monkeypatch):
    (folder / "torch.py").write_text("raise OSError('libcudnn.so.9: cannot open shared object file')")
    monkeypatch.setenv("PYTHONPATH", str(folder))
    code, output = call("run", *write_all(folder, {"a": experiment("cuda")}))
    assert code == 2 and f"'cuda' is not available: {sys.executable}" in output and "cannot import PyTorch: libcudnn.so.9" in output, output


@pytest.mark.parametrize("keys, reason", [
    (dict(algorithm={"name": "heterofl", "widths": [1, 0.5]}), "cannot compute the sub-models of heterofl"),
    (dict(model={"kind": "char-lstm"}), "cannot compute char-lstm, but only linear, mlp"),
])
def test_what_the_workers_cannot_compute_is_rejected(folder, python, keys, reason):
    code, output = call("run", *write_all(folder, {"a": experiment("cuda", **keys)}), python=python)
    assert code == 2 and reason in output and "StarlingDevice=cuda" in output, output


def test_a_silo_trains_built_in_models_on_its_gpu_and_survives_the_loss_of_a_worker(folder, monkeypatch):
    monkeypatch.setitem(ORDINARY_WORKERS, "STARLING_PYTHON", str(create_python(folder, FAILS_ON_THREE_SAMPLES)))
    healthy = experiment("auto", rounds=12, algorithm={"name": "scaffold"})
    server = Server(**ORDINARY_WORKERS)
    server.start("--device", "cuda")
    try:
        undisturbed = server.finish(server.post(json.dumps(healthy)))
        assert "Second device" in server.request(f"/{undisturbed['id']}/files/manifest.json")

        (folder / "slow").touch()
        disturbed = server.post(json.dumps(healthy))
        wait_for(lambda: server.status(disturbed)["rounds_done"] > 0)
        faulty = server.post(json.dumps({**healthy, "local": {**LOCAL, "batch_size": 3}}))
        wait_for(lambda: server.status(faulty)["state"] == "failed")
        assert server.status(disturbed)["state"] == "running"
        (folder / "slow").unlink()
        assert server.finish(disturbed)["final_hash"] == undisturbed["final_hash"]
    finally:
        server.stop()
