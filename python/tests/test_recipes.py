"""The code of docs/guides/integrations.md with the real packages, offline."""

import importlib.util
import itertools
import json
import os
import runpy
import subprocess
import sys

import numpy as np
import pytest
from conftest import ROOT, SEARCH_PATH, call, read_page_files

import starling

FILES = read_page_files("guides/integrations.md")


def needs(*packages):
    return pytest.mark.skipif(not all(map(importlib.util.find_spec, packages)), reason=f"needs {' and '.join(packages)}")


@pytest.fixture(autouse=True)
def recipes(folder, monkeypatch):
    for name, code in FILES.items():
        (folder / name).write_text(code)
    monkeypatch.setenv("MPLBACKEND", "pdf")


def run_script(*arguments, **variables):
    subprocess.run([sys.executable, *arguments], env={**os.environ, "PYTHONPATH": SEARCH_PATH, **variables}, check=True, timeout=300)


def load_runs(folder):
    return [starling.load(path.parent) for path in sorted(folder.rglob("manifest.json"))]


def test_every_block_has_a_test():
    assert (ROOT / "docs/guides/integrations.md").read_text().count("```") == 2 * len(FILES)
    assert list(FILES) == ["base.yaml", *(f"with_{name}.py" for name in ("pandas", "wandb", "optuna", "hydra", "onnx")), "domains.py", "domains.yaml"]


@needs("pandas", "matplotlib")
def test_pandas_plots_the_mean_over_seeds(folder):
    names = runpy.run_path("with_pandas.py")

    runs = names["study"].runs["fedavg", 10]
    assert names["curves"].loc[20, 10] == pytest.approx(np.mean([run["test_accuracy"][-1] for run in runs]))
    assert len(names["pd"].DataFrame(runs[0].clients)) == 8
    assert (folder / "curves.pdf").read_bytes().startswith(b"%PDF")


READ_WANDB = """
import glob, json, runpy
from wandb.proto.wandb_internal_pb2 import Record
from wandb.sdk.internal.datastore import DataStore

runpy.run_path("with_wandb.py")["wandb"].teardown()
store = DataStore()
store.open_for_scan(*glob.glob("wandb/offline-run-*/*.wandb"))
records = [Record.FromString(data) for data in iter(store.scan_data, None)]
rows = [{item.key or item.nested_key[0]: json.loads(item.value_json) for item in [*one.history.item, *one.config.update]} for one in records]
rows += [{item.key: json.loads(item.value_json) for item in one.run.config.update} for one in records]
with open("logged.json", "w") as file:
    json.dump(rows, file)
"""


@needs("wandb")
def test_wandb_stores_every_round_and_the_configuration(folder):
    folders = {f"WANDB_{name}": str(folder) for name in ("DIR", "CACHE_DIR", "CONFIG_DIR", "DATA_DIR")}
    # Without the last two, W&B inspects the machine.
    switches = dict(WANDB_MODE="offline", WANDB_ERROR_REPORTING="false", WANDB_X_DISABLE_STATS="true", WANDB_X_DISABLE_META="true")
    run_script("-c", READ_WANDB, **folders, **switches)

    [run] = load_runs(folder / "runs")
    logged = json.loads((folder / "logged.json").read_text())
    rounds = [row for row in logged if "round" in row]
    assert [row["_step"] for row in rounds] == list(range(1, 21))
    np.testing.assert_array_equal([row.get("test_accuracy", np.nan) for row in rounds], run["test_accuracy"])
    assert any(row.get("local") == run.config["local"] for row in logged)
    assert any(row.get("evaluation") == {"every": 2} for row in logged)


@needs("optuna")
def test_optuna_prunes_and_scores_on_validation_data(folder):
    search = runpy.run_path("with_optuna.py")["search"]

    assert {trial.state.name for trial in search.trials} == {"COMPLETE", "PRUNED"}
    [best] = [run for run in load_runs(folder) if run.config["local"]["learning_rate"] == search.best_params["rate"]]
    assert best["test_accuracy"][-1] == search.best_value
    assert best.config["evaluation"]["split"] == "validation"


def test_only_a_divergence_raises_the_error_that_a_search_catches():
    with pytest.raises(starling.DivergenceError):
        starling.run("base.yaml", **{"local.learning_rate": 1e30})
    with pytest.raises(RuntimeError, match="learning_rat") as mistake:
        starling.run("base.yaml", **{"local.learning_rat": 0.1})
    assert mistake.type is RuntimeError


@needs("hydra")
def test_hydra_sweeps_lists_and_resolves_interpolations(folder):
    run_script("with_hydra.py", "--multirun", "model.hidden=[8],[16,16]", "rounds=${local.steps}")

    assert [(run.config["model"]["hidden"], len(run["round"])) for run in load_runs(folder / "multirun")] == [([8], 4), ([16, 16], 4)]


@needs("onnx", "onnxscript")
def test_onnx_computes_the_trained_model_for_another_batch_size(folder):
    import onnx.reference

    run_script("with_onnx.py")

    [run] = load_runs(folder / "runs")
    weights = run.parameters
    x = np.random.default_rng(0).random((5, 1, 8, 8), np.float32)
    hidden = np.maximum(x.reshape(5, 64) @ weights["layers.1.weight"].T + weights["layers.1.bias"], 0)
    [outputs] = onnx.reference.ReferenceEvaluator(onnx.load_from_string((folder / "net.onnx").read_bytes())).run(None, {"x": x})
    np.testing.assert_allclose(outputs, hidden @ weights["layers.3.weight"].T + weights["layers.3.bias"], atol=1e-5)


@needs("onnx", "onnxscript")
def test_a_model_of_a_table_takes_raw_rows_everywhere(folder):
    import onnx.reference
    import torch

    x = np.random.default_rng(0).normal([100, 0.002], [30, 0.001], (200, 2)).astype(np.float32)
    prices = 2000 * x[:, 0] + 3e7 * x[:, 1]
    np.savetxt("prices.csv", np.column_stack([x, prices]), delimiter=",", header="area,rate,label", comments="")
    (folder / "linear.py").write_text("from torch import nn\n\n\ndef net(features):\n    return nn.Linear(features, 1)\n")
    run = starling.run(
        "base.yaml", plug_in="linear.py", data={"source": "csv", "path": "prices.csv", "clients": 2}, participation={"kind": "full"},
        model={"kind": "net", "loss": "half_squared_error"}, local={"steps": 30, "batch_size": 16, "learning_rate": 0.2})

    model, rows = run.model(), torch.from_numpy(x)
    exported = torch.onnx.export(model, (rows[:2],), dynamo=True, dynamic_shapes=({0: "batch"},)).model_proto
    [from_onnx] = onnx.reference.ReferenceEvaluator(exported).run(None, {exported.graph.input[0].name: x})

    assert set(model.state_dict()) == {"weight", "bias"}
    for predicted in (run.predict("prices.csv")["value"], model(rows).detach().numpy().ravel(), from_onnx.ravel()):
        np.testing.assert_allclose(predicted, prices, rtol=1e-4)


def test_a_built_in_model_of_a_table_is_not_loaded_without_its_normalisation(folder):
    import torch

    x = np.random.default_rng(0).normal([100, 0.002], [30, 0.001], (200, 2)).astype(np.float32)
    prices = 2000 * x[:, 0] + 3e7 * x[:, 1]
    np.savetxt("prices.csv", np.column_stack([x, prices]), delimiter=",", header="area,rate,label", comments="")
    run = starling.run(
        "base.yaml", data={"source": "csv", "path": "prices.csv", "clients": 2}, participation={"kind": "full"},
        model={"kind": "linear", "loss": "half_squared_error"}, local={"steps": 30, "batch_size": 16, "learning_rate": 0.2})
    layer = torch.nn.Linear(2, 1)

    with pytest.raises(ValueError, match=r"use run.model\(\)"):
        run.state_dict()
    with pytest.raises(ValueError, match="pass an equivalent module"):
        run.model()
    for _ in range(2):
        np.testing.assert_allclose(run.model(layer)(torch.from_numpy(x)).detach().ravel(), prices, rtol=1e-4)


@needs("torchvision")
def test_each_client_has_one_domain_and_its_accuracy_is_reported(folder):
    import torch
    from PIL import Image

    modes = {"art_painting": "RGB", "cartoon": "RGBA", "photo": "RGB", "sketch": "L", "test": "RGB"}
    random, held_out = np.random.default_rng(0), {domain: [] for domain in modes}
    for domain, label, i in itertools.product(modes, range(3), range(10)):
        if (domain, label) != ("cartoon", 0):
            pixels = random.integers(0, 150, (9 + i, 12, 3)) + 100 * np.eye(3)[label]
            image = Image.fromarray(pixels.astype("u1")).convert(modes[domain])
            (folder / f"pacs/{domain}/c{label}").mkdir(parents=True, exist_ok=True)
            image.save(f"pacs/{domain}/c{label}/{i}.PNG")
            if i % 5 == 0:
                held_out[domain].append((np.array(image.convert("RGB").resize((32, 32), Image.BILINEAR)), label))
    for name in "pacs/.DS_Store", "pacs/photo/Thumbs.db", "pacs/photo/c0/Thumbs.db":
        (folder / name).write_text("-")

    code, output = call("run", "domains.py", "domains.yaml", "--set", "rounds=5", "--set", "parallelism=1", "--set", "evaluation.every=0")

    assert code == 0, output
    [run] = load_runs(folder / "runs")
    assert run.clients["samples"].tolist() == [24, 16, 24, 24]
    assert run.clients["class_0"].tolist() == [8, 0, 8, 8]
    model = run.model()
    for domain in list(modes)[:4]:
        images, labels = (torch.from_numpy(np.array(column)) for column in zip(*held_out[domain]))
        correct = model(images.permute(0, 3, 1, 2) / 255).argmax(1) == labels
        assert run[f"test_accuracy_{domain}"][-1] == pytest.approx(correct.float().mean().item())
    assert run["test_accuracy_photo"][-1] > run["test_accuracy_sketch"][-1]
    code, output = call("predict", run.path, "pacs/photo")
    assert code == 2 and "first prepare the inputs with the transforms" in output and ".model()" in output
