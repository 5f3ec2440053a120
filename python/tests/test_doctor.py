"""`starling doctor` with PyTorch, on the CPU and on the second device."""

import json
import os
import shlex
import signal
import subprocess
import sys

import pytest
import torch
from second_device_python import create_python

from starling._gpu.doctor_timing import create_lenet5, create_resnet18

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

TRAINING = ["FedAvg", "FedAU", "FedSpeed", "DFedSAM", "1-bit Adam", "EControl", "FedAvg with BatchNorm"]

# Each is right for ordinary numbers, and wrong only for -0, for ties or for subnormal numbers.
WRONG_OPERATIONS = """
import torch
from starling._gpu import vector_operations as operations

keep_largest = operations.keep_largest

def keep_last(z, k, x):
    keep_largest(z, k, x.flip(0))
    z.copy_(z.flip(0))

operations.keep_largest = keep_last
operations.sign = lambda z, scale, x: z.fill_(scale).masked_fill_(x.signbit(), -scale)
operations.sqrt = lambda z, x: z.copy_(x.masked_fill(x.abs() < 1e-38, 0).sqrt())
checksum = operations.checksum
operations.checksum = lambda x: checksum(x + 0)
"""


def run_doctor(folder, *options, python=sys.executable, interrupt_after=None):
    """Returns the exit code and the checks by name. Asserts that no file is left behind."""
    home = folder / "home"
    home.mkdir()
    line = [*shlex.split(os.environ["STARLING"]), "doctor", "--json", *options]
    environment = {**os.environ, "STARLING_PYTHON": str(python), "TMPDIR": str(home)}
    checks = {}
    with subprocess.Popen(
        line, cwd=home, env=environment, stdout=subprocess.PIPE, start_new_session=True,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),        # a shell's background jobs ignore it
    ) as process:
        for event in map(json.loads, process.stdout):
            if event["event"] == "check":
                checks[event["name"]] = event
                if event["name"] == interrupt_after:
                    os.killpg(process.pid, signal.SIGINT)
    assert os.listdir(home) == []
    return process.returncode, checks


def list_passed(checks):
    return {name for name, check in checks.items() if check["status"] == "ok"}


def test_the_cpu_passes(tmp_path):
    code, checks = run_doctor(tmp_path)
    assert code == 0, checks
    assert list_passed(checks) >= {*TRAINING, "libtorch vectors", "libtorch training", "Python task", "repeat", "resume", "server"}
    assert torch.__version__ in checks["PyTorch"]["detail"]


def test_the_second_device_passes(tmp_path):
    code, checks = run_doctor(tmp_path, "--device", "cuda:1", python=create_python(tmp_path))
    assert code == 0, checks
    assert list_passed(checks) >= {"vectors", *TRAINING, "Python task", "Python algorithm", "repeat", "resume", "server", "speed"}
    assert list_passed(checks) >= {"replays", "lanes"} and checks["lanes"]["detail"] == "8 lanes give the bits of one"
    assert "Second device" in checks["cuda:1"]["detail"]
    assert "attention and dropout give the same hash" in checks["Python task"]["detail"]
    assert "times a bare PyTorch loop" in checks["speed"]["detail"]
    table = checks["speed"]["table"]
    assert [(row["model"], row["unit"]) for row in table["rows"]] == [
        ("LeNet-5", "steps/s"), ("ResNet-18", "steps/s"), ("ResNet-18", "evaluated samples/s")]
    assert all(row[column] > 0 for row in table["rows"] for column in ("gpu", "one_lane", "bare_loop", "cpu")), table
    assert "Second device" in table["device"] and torch.__version__ in table["device"] and "warm-up" in table["method"]
    assert table["conclusions"][0].startswith("LeNet-5 trains faster on the CPU")


def test_wrong_operations_are_named_and_ctrl_c_leaves_nothing_behind(tmp_path):
    code, checks = run_doctor(tmp_path, "--device", "cuda", python=create_python(tmp_path, WRONG_OPERATIONS), interrupt_after="vectors")
    assert (code, checks["vectors"]["status"]) == (130, "failed")
    assert [fault.split()[0] for fault in checks["vectors"]["detail"].split("; ")] == ["sqrt", "sign", "keep_largest", "checksum"]
    assert "Do not train on this GPU" in checks["vectors"]["remedy"]


@pytest.mark.skipif(torch.version.cuda is not None, reason="needs a PyTorch without CUDA")
def test_a_pytorch_without_cuda_fails_with_the_cause_and_the_remedy(tmp_path):
    code, checks = run_doctor(tmp_path, "--device", "cuda")
    assert (code, list(checks)[-1], checks["cuda:0"]["status"]) == (1, "cuda:0", "failed")
    assert "was built without CUDA; install a CUDA build" in checks["cuda:0"]["detail"]


def test_the_bare_loops_have_the_sizes_of_the_built_in_models():
    assert sum(parameter.numel() for parameter in create_lenet5().parameters()) == 62_006
    assert sum(parameter.numel() for parameter in create_resnet18().parameters()) == 11_173_962
