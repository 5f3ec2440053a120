"""The key `precision`: every backend follows it or rejects it."""

import json
import shutil
from pathlib import Path

import pytest
import torch
from conftest import call, run_all, write_all

PLUG_IN = """
import starling
import torch
from torch import nn

class Net(nn.Linear):
    def __init__(self):
        super().__init__(64, 10)

    def forward(self, x):
        return super().forward(x.flatten(1))

class Work(starling.Task):
    def model(self):
        model = nn.Linear(1, 1, bias=False)
        nn.init.ones_(model.weight)
        return model

    def data(self, train):
        return [torch.tensor([1.001])] * 4

    def loss(self, model, batch):
        return model(batch).float().mean()

    def outputs(self, model, batch):
        return None

    def metrics(self, model, batch):
        cudnn = torch.backends.cudnn
        return {"matmul": torch.backends.cuda.matmul.allow_tf32, "convolution": cudnn.allow_tf32, "benchmark": cudnn.benchmark}

class Fitting(Work):
    def fit(self, model, loader, step):
        model.weight.data += 1

class Arrays(starling.Client):
    def data(self, train):
        return [1, 2] if train else [3]

    def parameters(self):
        return [torch.zeros(1).numpy()]

    def fit(self, parameters, samples, config):
        return parameters, len(samples), {}

    def evaluate(self, parameters, samples, config):
        return 0.0, len(samples), {}
"""
ON_GPU = "import second_device\nimport torch\ntorch.backends.cudnn.benchmark = True\n"
ONE_STEP = {"rounds": 1, "participation": {"kind": "full"}, "local": {"steps": 1, "batch_size": 4, "learning_rate": 0.5}}


def task(kind="Work", **keys):
    return {**ONE_STEP, "data": {"source": kind, "clients": 1}, "model": {"kind": kind}, **keys}


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("precision")
    (folder / "net.py").write_text(PLUG_IN)
    (folder / "gpu.py").write_text(ON_GPU + PLUG_IN)
    shutil.copy(Path(__file__).with_name("second_device.py"), folder)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    return run_all(home, "net.py", {
        "bfloat16": task(precision="bfloat16"),
        "float32": task(precision="float32"),
        "default": task(),
        "module-bfloat16": {"rounds": 1, "precision": "bfloat16"},
        "module-float32": {"rounds": 1, "precision": "float32"},
        "built-in": {"rounds": 1, "precision": "float32", "model": {"kind": "linear"}},
    })


def test_bfloat16_rounds_the_operands_and_keeps_float32_parameters(runs):
    # The gradient is the input, and the nearest bfloat16 to 1.001 is 1.
    assert runs["bfloat16"].parameters["weight"].item() == 0.5
    assert runs["float32"].parameters["weight"].item() == pytest.approx(1 - 0.5 * 1.001, abs=1e-7)
    assert runs["float32"].hash == runs["default"].hash


def test_only_a_run_with_the_key_records_it(runs):
    assert "precision bfloat16, deterministic on" in json.dumps(runs["bfloat16"].manifest["kernel_signature"])
    assert "precision" not in json.dumps(runs["default"].manifest["kernel_signature"])
    assert "\nprecision:" not in (runs["default"].path / "experiment.yaml").read_text()


def test_a_module_stays_in_python_for_bfloat16(runs):
    coarse, exact = runs["module-bfloat16"], runs["module-float32"]
    assert "runs in Python, because the native kernels compute in float32" in coarse.notes and "native kernels, so" in exact.notes
    assert 1e-5 < abs(coarse.parameters["weight"] - exact.parameters["weight"]).max() < 1e-2


@pytest.mark.parametrize("keys, reason", [
    (task(precision="tf32"), "precision: tf32 exists only on GPUs"),
    (task("Fitting", precision="bfloat16"), "precision: Fitting trains with its own fit"),
    (task("Arrays", precision="float32", local={"learning_rate": 0.1}), "precision: Arrays is a starling.Client"),
    ({"precision": "bfloat16", "model": {"kind": "linear"}}, "precision: linear runs on the native CPU kernels, in float32 only"),
    ({"precision": "bfloat16", "model": {"kind": "Net", "cpu_backend": "native"}}, "but precision is bfloat16"),
])
def test_a_precision_that_would_be_ignored_is_rejected(home, keys, reason):
    code, output = call("run", "net.py", *write_all(home, {"rejected": keys}), cwd=home)
    assert code == 2 and reason in output, output


@pytest.mark.skipif(torch.__version__ < (2, 10), reason="the second device needs PyTorch 2.10 or later")
def test_the_flags_of_a_gpu_follow_the_key_and_do_not_reach_the_next_run(home):
    names = "tf32", "float32", None
    runs = run_all(home, "gpu.py", {f"gpu-{name}".lower(): task(device="cuda", precision=name) for name in names})
    flags = [[run[f"test_{flag}"][-1] for flag in ("matmul", "convolution", "benchmark")] for run in runs.values()]
    assert flags == [[1, 1, 1], [0, 0, 1], [0, 1, 0]]
    assert "cudnn.benchmark on" in json.dumps(runs["gpu-tf32"].manifest["kernel_signature"])
