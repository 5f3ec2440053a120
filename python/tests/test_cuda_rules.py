"""Training under the rules of CUDA that the second device imitates. cuda_cases.py has the models."""

import shutil
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import call, run_all, write_all

from starling._gpu import gpu
from starling._model.strict_mode import StrictMode

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

LOCAL = {"steps": 2, "batch_size": 4, "learning_rate": 0.1}
# With momentum and error feedback, f.train and f.pack change the engine's state.
STATEFUL = dict(local={**LOCAL, "momentum": 0.5}, compression={"up": {"kind": "top_k", "fraction": 0.1, "error_feedback": True}})
REPEATED = {
    "task": dict(kind="Attention", algorithm={"name": "fedspeed"}),
    "module": dict(kind="Encoder"),
    "fit": dict(kind="FittingAttention"),
    "algorithm": dict(kind="Attention", algorithm={"name": "Looping"}, **STATEFUL),
}
KINDS = "Plain Fitting Pooling LateLoss LateFit Skipping BackToCpu OnCpu Visible Loaded Identities Hashed Weighing WeighingOnGpu"


def experiment(kind, **keys):
    data = {"source": "digits", "train_samples": 24, "test_fraction": 0.01} if kind in ("Encoder", "Pooling") else {"source": kind}
    return {
        "rounds": 2, "device": "cuda", "data": {**data, "clients": 2}, "model": {"kind": kind, "cpu_backend": "python"},
        "participation": {"kind": "full"}, "local": LOCAL, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("rules")
    for name in "cuda_cases.py", "second_device.py":
        shutil.copy(Path(__file__).with_name(name), folder)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    experiments = {
        **{kind: experiment(kind) for kind in KINDS.split()},
        **{f"{name}-{number}": experiment(**keys) for name, keys in REPEATED.items() for number in (1, 2)},
        **{f"{kind}-cpu": experiment(kind, device="cpu") for kind in ("Pooling", "BackToCpu")},
        "Looping": experiment("Plain", algorithm={"name": "Looping"}, **STATEFUL),
        "LateLooping": experiment("Plain", algorithm={"name": "Looping", "is_late": True}, **STATEFUL),
    }
    with pytest.MonkeyPatch.context() as patch:
        # Workers on the CPU see the GPU too.
        patch.setenv("CUDA_VISIBLE_DEVICES", "0")
        patch.setenv("STARLING_LOADERS", "1")
        return run_all(home, "cuda_cases.py", experiments)


def read_notes(run):
    return "\n".join([run.notes, *run.manifest.get("observations", [])])


@pytest.mark.parametrize("name", REPEATED)
def test_attention_is_reproducible(runs, name):
    assert runs[f"{name}-1"].hash == runs[f"{name}-2"].hash
    assert "deterministic" not in read_notes(runs[f"{name}-1"])


@pytest.mark.parametrize("name, reference, operator", [
    ("Pooling", "Pooling-cpu", "adaptive_avg_pool2d_backward_cuda"),
    ("LateLoss", "Plain", "_histc_cuda"),
    ("LateFit", "Fitting", "_histc_cuda"),
    ("Skipping", "Fitting", "_histc_cuda"),
    ("LateLooping", "Looping", "_histc_cuda"),
])
def test_an_operator_without_a_deterministic_kernel_is_named_and_changes_no_result(runs, name, reference, operator):
    for key, values in runs[reference].parameters.items():
        assert runs[name].parameters[key] == pytest.approx(values, abs=1e-6)
    assert f"no deterministic GPU kernel for {operator}, so" in read_notes(runs[name])
    assert "deterministic" not in read_notes(runs[reference])


def test_a_repeated_call_logs_once(runs):
    assert list(runs["LateFit"]["mean"]) == [0.5, 0.5]


def test_a_plug_in_that_asks_for_the_strict_mode_gets_its_error():
    before = torch.are_deterministic_algorithms_enabled(), torch.is_deterministic_algorithms_warn_only_enabled()
    torch._C._set_deterministic_algorithms(True, warn_only=False)
    try:
        with pytest.raises(RuntimeError, match="put_ does not have a deterministic implementation"):
            StrictMode(is_wanted=True).run(lambda: torch.ones(1).put_(torch.tensor([0]), torch.ones(1)))
    finally:
        torch._C._set_deterministic_algorithms(before[0], warn_only=before[1])


def test_training_on_another_device_than_the_recorded_one_gets_a_note(runs):
    assert "BackToCpu.fit has put the module on second:0" in read_notes(runs["BackToCpu-cpu"])
    assert "set device: cuda" in read_notes(runs["BackToCpu-cpu"])
    assert "OnCpu.fit has put the module on the CPU" in read_notes(runs["OnCpu"])


def test_the_module_returns_to_the_gpu_after_fit(runs):
    assert runs["BackToCpu"].hash == runs["Fitting"].hash
    assert list(runs["BackToCpu"]["test_loss"]) == list(runs["Fitting"]["test_loss"])
    assert "has put the module" not in read_notes(runs["BackToCpu"])


def test_a_plug_in_cannot_replace_the_gpu(runs):
    assert (runs["Visible"]["test_on_import"][-1], runs["Visible"]["test_later"][-1]) == (0, 0)
    assert all("changes CUDA_VISIBLE_DEVICES, which is ignored" in read_notes(runs[name]) for name in ("Visible", "Fitting"))


def test_loaders_read_samples(home, runs):
    assert (home / "read-by-loader").exists() and runs["Loaded"].hash == runs["Plain"].hash


def test_trials_pass_no_index_out_of_range_to_the_gpu(runs):
    assert runs["Identities"]["test_spread"][-1] > 0 and np.isfinite(runs["Hashed"]["test_loss"][-1])


def test_a_test_loop_that_expects_labels_on_the_host_gets_the_remedy(home, monkeypatch):
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "0")

    code, output = call("run", "cuda_cases.py", *write_all(home, {"host": experiment("HostLabels")}), cwd=home)

    assert code == 2 and "batches that are already on the GPU; call .cpu()" in output, output


def test_batches_are_weighed_on_the_host_where_that_works(runs):
    assert runs["Weighing"]["test_weights_on_device"][-1] == 0
    assert runs["Weighing"].hash == runs["WeighingOnGpu"].hash == runs["Plain"].hash


@pytest.mark.parametrize("error, remedy", [
    ("no kernel image is available", "the card is sm_70, and this build has kernels for sm_75, sm_80. Install a build of PyTorch"),
    ("out of memory", "check with nvidia-smi that it is free"),
])
def test_a_card_that_runs_no_kernel_gets_the_remedy(monkeypatch, error, remedy):
    def fail(*shape):
        raise RuntimeError(f"CUDA error: {error}")

    monkeypatch.setattr(torch, "ones", fail)
    monkeypatch.setattr(torch.cuda, "is_available", lambda: True)
    monkeypatch.setattr(torch.cuda, "get_device_capability", lambda index: (7, 0))
    monkeypatch.setattr(torch.cuda, "get_arch_list", lambda: ["sm_75", "sm_80"])
    assert remedy in gpu.Gpu(None).open_gpu()["fault"]
