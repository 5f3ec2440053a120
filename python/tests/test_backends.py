"""The default backend and `cpu_backend: python` end alike, and both train a program as PyTorch does."""

import json
import math
import re
import shutil

import backend_cases
import numpy as np
import pytest
import torch
from conftest import ROOT, call, can_train_models_of, run_all, write_all
from test_served_code import Server, succeed
from torch.nn import functional as F

from starling._common import tensors

PLUG_IN = "backend_cases.py"
TOLERANCE = 1e-4
"""The largest difference in a final parameter, and the largest relative one in a loss."""
UNTRAINED = {"rounds": 1, "local": {"steps": 1, "batch_size": 20, "learning_rate": 1e-9}}


def experiment(source, kind, model=None, **keys):
    return {
        "rounds": 3, "data": {"source": source, "clients": 2}, "model": {"kind": kind, **(model or {})}, "participation": {"kind": "full"},
        "local": {"steps": 8, "batch_size": 8, "learning_rate": 0.2}, **keys,
    }


def task(name, **keys):
    return experiment(name, name, **keys)


def take_steps(steps, batch_size, learning_rate=0.05):
    return {"steps": steps, "batch_size": batch_size, "learning_rate": learning_rate}


RING = {"topology": {"kind": "ring"}, "data": {"source": "digits", "clients": 4}}
CORE = {
    "fedau": {"algorithm": {"name": "fedau"}},
    "fedspeed": {"algorithm": {"name": "fedspeed"}},
    "dfedsam": {"algorithm": {"name": "dfedsam"}, **RING},
    "onebit_adam": {"algorithm": {"name": "onebit_adam", "warmup_rounds": 2, "epsilon": 0.01}, "local": take_steps(1, 16, 0.001)},
    "econtrol": {"algorithm": {"name": "econtrol"}, "local": take_steps(1, 16), "compression": {"up": {"kind": "top_k", "fraction": 0.5}}},
}
NATIVE = {
    "plain": task("Plain"),
    "rarely_unlabelled": task("RarelyUnlabelled", rounds=1, local=take_steps(8, 64)),
    "buckets": experiment("readings", "Buckets"),
    "first_batch": experiment("readings", "FirstBatch", data={"source": "readings", "clients": 2, "offset": 100}, local=take_steps(20, 20, 0.2)),
    "centred": experiment("readings", "Centred", **UNTRAINED),
    "adapters": experiment("digits", "net", {"parts": {"adapters": {"on": "1.weight", "rank": 2}}}),
    "proximal": experiment("digits", "net", algorithm={"name": "Proximal"}),
    "binary": experiment("readings", "WithLoss", {"form": "binary", "loss": "logistic"}),
    "squared": experiment("readings", "WithLoss", {"form": "squared", "loss": "half_squared_error"}, local=take_steps(4, 8, 0.01)),
    **{form: experiment("digits", "WithLoss", {"form": form}, rounds=1, local=take_steps(3, 300, 0.5))
       for form in ("smoothed", "weighted", "summed", "unreduced", "nll")},
    **{name: experiment("digits", "WithLoss", {"form": "weighted"}, evaluation={"every": 0}, **keys) for name, keys in CORE.items()},
}
IN_PYTHON = {
    "larger_tests": (task("LargerTestImages"), "data(train=False), sample 0 has the shape (4, 10, 10)"),
    "size_per_site": (task("SizePerSite"), "client=1), sample 0 has the shape (4, 10, 10)"),
    "unlabelled": (task("SomeUnlabelled"), "sample 9 has the label -100"),
    "soft_labels": (task("SoftTestLabels"), "is not a pair of a float32 tensor and a class"),
    "scaler": (task("FittedScaler", rounds=5), "its data method sets model.0.mean, model.0.deviation"),
    "buffer": (task("FittedBuffer", rounds=5, parallelism=2), "its data method sets model.0.shift"),
    "hidden_in_training": (task("HiddenScaler", model={"training_only": True}), "another gradient than PyTorch for its training samples"),
    "doubling": (experiment("digits", "net", algorithm={"name": "Doubling"}), "uses batch.inputs (backend_cases.py:"),
    "late_model": (experiment("digits", "net", algorithm={"name": "LateModel"}), "the algorithm LateModel uses f."),
    "tied_task": (task("TiedTask"), "some of its parameters share their memory"),
}


def run_on_both_backends(folder, plug_in, experiments, **others):
    twins = {f"{name}_python": {**keys, "model": {**keys["model"], "cpu_backend": "python"}} for name, keys in experiments.items()}
    return run_all(folder, plug_in, {**experiments, **twins, **others})


def read_model(run):
    return tensors.read(run.path / "model.safetensors")


def assert_backends_agree(runs, name):
    torch.testing.assert_close(read_model(runs[name]), read_model(runs[f"{name}_python"]), atol=TOLERANCE, rtol=0)
    for column in "train_loss", "test_loss":
        assert runs[name][column][-1] == pytest.approx(runs[f"{name}_python"][column][-1], rel=TOLERANCE)


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("backends")
    shutil.copy(backend_cases.__file__, folder)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    def take_sam_step(rho, rate):
        return task("WithDropout", rounds=1, algorithm={"name": "fedsam", "rho": rho}, local=take_steps(1, 8, rate))

    return run_on_both_backends(
        home, PLUG_IN, {**NATIVE, **{name: keys for name, (keys, _) in IN_PYTHON.items()}},
        before_sam=take_sam_step(0, 1e-9), without_ascent=take_sam_step(0, 0.2), with_ascent=take_sam_step(1e-4, 0.2),
        pruned=experiment("readings", "pruned", **UNTRAINED),
        random=experiment("readings", "RandomFeatures", **UNTRAINED),
        tied_start=experiment("readings", "tied_by_storage", **UNTRAINED),
        tied=experiment("readings", "tied_by_storage", local=take_steps(1, "full")),
        peeking=experiment("digits", "net", algorithm={"name": "Peek"}),
        not_peeking=experiment("digits", "net", algorithm={"name": "Peek", "peeks": False}),
        counting=experiment("digits", "net", compression={"up": {"kind": "Counting"}}),
    )


@pytest.mark.parametrize("name", NATIVE)
def test_the_native_kernels_change_only_the_rounding(runs, name):
    assert "runs on Starling's native kernels" in runs[name].notes
    assert_backends_agree(runs, name)


@pytest.mark.parametrize("name", IN_PYTHON)
def test_what_they_would_change_stays_in_python_and_says_why(runs, name):
    assert IN_PYTHON[name][1] in runs[name].notes
    assert runs[name].hash == runs[f"{name}_python"].hash


def test_the_examples_agree_on_both_backends(folder):
    names = {
        "algorithms": "FedAvg, FedProx, Scaffold, FedSpeed, Adam", "fedspeed": "Mlp, FedSpeedLoop", "fedproto": "net, FedProto",
        "gossip": "DFedSam, Choco", "compressors": "TopK, LowRank", "segmentation": "Lesions",
    }
    experiments = {
        **{name: experiment("digits", "Mlp", algorithm={"name": name}) for name in [*names["algorithms"].split(", "), "FedSpeedLoop"]},
        **{name: experiment("digits", "Mlp", algorithm={"name": name}, **RING) for name in ("DFedSam", "Choco")},
        **{name: experiment("digits", "Mlp", compression={"up": {"kind": name}}) for name in ("TopK", "LowRank")},
        "FedProto": experiment("digits", "net", algorithm={"name": "FedProto"}),
        "Lesions": task("Lesions"),
    }
    for keys in experiments.values():
        keys.update(rounds=2, local=take_steps(3, 8))
    if can_train_models_of("torchvision"):
        names["resnet"] = "Bars"
        experiments["Bars"] = task("Bars", rounds=1, local=take_steps(1, 16, 0.001))
    for file in names:
        shutil.copy(next(ROOT.glob(f"examples/*/{file}.py")), folder)
    (folder / "shipped.py").write_text("".join(f"from {file} import {imported}\n" for file, imported in names.items()))

    runs = run_on_both_backends(folder, "shipped.py", experiments)

    assert {name for name in experiments if "runs in Python" in runs[name].notes} == {"Adam", "FedSpeedLoop", "FedProto", "Lesions"}
    for name in experiments:
        assert_backends_agree(runs, name)


def test_other_outputs_for_real_samples_keep_a_module_in_python(home):
    code, output = call("plan", PLUG_IN, *write_all(home, {"hidden": task("HiddenScaler")}), cwd=home)

    assert code == 0 and "other outputs than PyTorch for its training samples" in " ".join(output.split()), output


@pytest.mark.parametrize("name", ["scaler", "buffer"])
def test_the_loaded_model_has_the_scaler_that_its_data_has_fitted(runs, name):
    kind = getattr(backend_cases, runs[name].config["model"]["kind"])
    inputs, labels = torch.utils.data.default_collate(kind().data(train=False))

    outputs = runs[name].model(kind)(inputs)

    assert runs[name]["test_accuracy"][-1] == 1
    assert torch.nn.functional.cross_entropy(outputs, labels).item() == pytest.approx(runs[name]["test_loss"][-1], rel=1e-4)
    assert "The model file lacks model.0." in json.dumps(runs[name].manifest)


def test_both_gradients_of_a_sam_step_see_one_dropout_mask(runs):
    start, plain, perturbed = (read_model(runs[name])["1.weight"] for name in ("before_sam", "without_ascent", "with_ascent"))

    assert "native kernels" in runs["with_ascent"].notes
    assert (perturbed - plain).norm() < 0.002 * (plain - start).norm()


def test_clamp_stays_within_its_bounds(runs):
    assert read_model(runs["buckets"])["table.weight"].any(1).tolist() == [False] + [True] * 5


def test_the_first_call_sees_real_samples(runs):
    assert read_model(runs["first_batch"])["shift"].item() == pytest.approx(100, abs=3)
    assert runs["first_batch"]["test_accuracy"][-1] > 0.9


def test_derived_buffers_belong_to_the_trained_parameters_and_random_ones_ignore_the_seed(runs):
    pruned = read_model(runs["pruned"])
    sizes = pruned["0.weight_orig"].abs()
    torch.manual_seed(0)

    assert sizes[pruned["0.weight_mask"] == 1].min() > sizes[pruned["0.weight_mask"] == 0].max()
    assert runs["centred"]["train_loss"][-1] == pytest.approx(math.log(2), abs=1e-6)
    assert read_model(runs["random"])["initial"].equal(backend_cases.RandomFeatures().initial)


def test_weights_that_share_their_memory_train_as_in_a_plain_loop(runs):
    module = backend_cases.tied_by_storage()
    module.load_state_dict(read_model(runs["tied_start"]))
    x, y = backend_cases.readings().tensors
    for _ in range(3):
        module.zero_grad()
        F.cross_entropy(module(x), y).backward()
        for p in module.parameters():
            p.data -= 0.05 * p.grad

    torch.testing.assert_close(read_model(runs["tied"]), dict(module.state_dict()), atol=1e-6, rtol=0)
    assert "0.weight, 2.weight share their memory" in runs["tied"].notes
    torch.testing.assert_close(read_model(runs["tied_task"])["0.weight"].t(), read_model(runs["tied_task"])["2.weight"])


@pytest.mark.parametrize("kind, remedy", [
    ("pruned", "call torch.manual_seed(0)"), ("pruned_with_seed", None),
    ("tied_by_storage", "use one nn.Parameter"), ("tied_by_parameter", None),
])
def test_a_module_that_external_clients_would_train_differently_is_rejected(home, kind, remedy):
    data = {"source": "external", "features": 6, "classes": 2, "external_clients": 2}

    code, output = call("plan", PLUG_IN, *write_all(home, {f"{kind}_at_sites": experiment(None, kind, data=data)}), cwd=home)

    assert (code == 2 and remedy in " ".join(output.split())) if remedy else code == 0, output


def test_discarded_requests_leave_the_lent_module_alone(runs):
    assert runs["peeking"].hash == runs["not_peeking"].hash


def test_a_compressor_whose_counter_changes_its_messages_is_rejected(home):
    keys = experiment("digits", "linear", rounds=8, compression={"up": {"kind": "WarmUp"}})

    code, output = call("run", PLUG_IN, *write_all(home, {"warm_up": keys}), cwd=home)

    assert code == 1 and "WarmUp.calls: training changes this state" in output, output


def test_a_recorded_backend_is_no_demand_but_a_written_one_is(home, runs):
    command = ["plan", PLUG_IN, runs["proximal"].path / "experiment.yaml", "--set", "algorithm={ name: Peek }"]

    assert call(*command, cwd=home)[0] == 0
    assert "cannot run natively" in call(*command, "--set", "model.cpu_backend=native", cwd=home)[1]


@pytest.mark.parametrize("name", ["with_ascent", "adapters", "first_batch_python", "peeking", "proximal", "weighted"])
def test_a_run_verifies_with_the_rules_that_it_recorded(home, runs, name):
    code, output = call("verify", PLUG_IN, runs[name].path, cwd=home)

    assert code == 0 and "identical" in output, output


@pytest.mark.parametrize(("name", "note"), [
    ("adapters", "the adapters start at other values"), ("dropout", "see different dropout masks"), ("peek", "can overwrite the parameters"),
    ("centred", "derived buffers"),
])
def test_a_faulty_run_of_an_earlier_version_continues_with_the_correction(tmp_path, name, note):
    stored = ROOT / "python" / "tests" / "stored" / "dadfd328"
    copy = shutil.copytree(stored / name, tmp_path / name)
    rows = (copy / "metrics.csv").read_text()

    code, output = call("resume", copy / "inputs" / "earlier.py", copy, "--rounds", 2)

    assert code == 0 and note in " ".join(output.split()), output
    assert "The version of Starling changed before round 2" in output
    assert (copy / "metrics.csv").read_text().startswith(rows)


def test_a_server_gives_the_local_hashes_and_a_site_computes_its_own_module(home, runs, folder, monkeypatch):
    shutil.copy(home / PLUG_IN, folder)
    x = np.random.default_rng(0).standard_normal((200, 4), np.float32)
    data = {"source": "external", "features": 4, "classes": 2, "external_clients": 1}
    write_all(folder, {"site": experiment(None, "SiteNet", data=data, local=take_steps(20, 20, 0.2))})
    server = Server()
    server.start(PLUG_IN)
    try:
        for name in "proximal", "weighted", "with_ascent":
            assert server.finish(server.submit(PLUG_IN, home / f"{name}.yaml"))["final_hash"] == runs[name].hash
        for mean in 0, 100:
            np.savez("site.npz", X=x + mean, y=(x[:, 0] > 0).astype(np.int64))
            server.submit(PLUG_IN, "site.yaml")
            monkeypatch.setenv("SITE_MEAN", str(mean))
            output = succeed(
                "join", PLUG_IN, "--client-id", 0, "--data", "site.npz", "--test-data", "site.npz", "--state", f"state{mean}", *server.options)

            assert ("differ from those that were submitted" in output) == (mean == 100), output
            assert ("runs in Python" in output) == (mean == 100), output
            assert float(re.findall(r"accuracy ([\d.]+)", output)[-1]) > 0.95, output
    finally:
        server.stop()
