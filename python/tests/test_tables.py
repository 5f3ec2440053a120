"""Class weights, metrics and predictions against scikit-learn, and arrays as NumPy saves them."""

import csv
import io

import numpy as np
import pytest
import starling
import torch
from conftest import call, import_tool, run_all, write_all

linear_model = import_tool("sklearn.linear_model")
sklearn_metrics = import_tool("sklearn.metrics")

MODULES = '''
import torch
from torch import nn


class Net(nn.Linear):
    def __init__(self, outputs: int = 3):
        super().__init__(3, outputs)


class WithLoss(Net):
    def loss(self, outputs, labels):
        return nn.functional.cross_entropy(outputs, labels.long())


class WithOption(nn.Linear):
    def __init__(self, class_weights: str = "none"):
        assert class_weights == "inverse"
        super().__init__(3, 3)
'''
GENERATOR = np.random.default_rng(0)
LABELS = GENERATOR.choice(3, 600, p=[0.75, 0.15, 0.1])
FEATURES = (GENERATOR.normal(size=(600, 3)) + np.eye(3)[LABELS]).astype(np.float32)
TARGETS = FEATURES[:, 0] - FEATURES[:, 1] ** 2


def describe(path="data.npz", rounds=5, **model):
    return {
        "rounds": rounds, "data": {"source": "npz", "path": path, "clients": 2}, "participation": {"kind": "full"},
        "model": {"kind": "linear", "init": "zeros", "class_weights": "balanced", **model},
        "local": {"steps": 1, "batch_size": "full", "learning_rate": 1}, "evaluation": {"metrics": ["auc"], "every": 0},
    }


@pytest.fixture(scope="module")
def place(tmp_path_factory):
    folder = tmp_path_factory.mktemp("tables")
    (folder / "net.py").write_text(MODULES)
    np.savez(folder / "data.npz", X=FEATURES[:400], y=LABELS[:400], test_X=FEATURES[400:], test_y=LABELS[400:])
    np.savez(folder / "fortran.npz", X=np.asfortranarray(FEATURES[:400]), y=LABELS[:400, None], test_X=FEATURES[400:], test_y=LABELS[400:])
    np.savez(folder / "line.npz", X=FEATURES[:400], y=TARGETS[:400], test_X=FEATURES[400:], test_y=TARGETS[400:])
    np.savez(folder / "two.npz", X=FEATURES, y=LABELS.clip(0, 1))
    np.savez(folder / "new.npz", X=FEATURES[400:])
    images = GENERATOR.random((60, 6, 5, 3))
    np.savez(folder / "images.npz", X=np.asfortranarray(images.transpose(0, 3, 1, 2)), y=LABELS[:60])
    np.savez(folder / "medmnist.npz", train_images=images, train_labels=LABELS[:60, None], val_images=images, val_labels=LABELS[:60, None])
    return folder


@pytest.fixture(scope="module")
def runs(place):
    return run_all(place, "net.py", {
        "optimum": describe(rounds=300), "linear": describe(), "fortran": describe("fortran.npz"),
        "native": describe(kind="Net", cpu_backend="native"), "python": describe(kind="Net", cpu_backend="python"),
        "logistic": describe("two.npz", loss="logistic"),
        "python-logistic": describe("two.npz", loss="logistic", kind="Net", outputs=1, cpu_backend="python"),
        "unweighted": describe(class_weights=None), "option": describe(kind="WithOption", class_weights="inverse"),
        "images": describe("images.npz"), "medmnist": describe("medmnist.npz"),
    })


def predict(run, place):
    code, output = call("predict", run.path, place / "new.npz")
    assert code == 0, output
    return np.loadtxt(io.StringIO(output), delimiter=",", skiprows=1)


def test_balanced_weights_and_metrics_are_those_of_scikit_learn(runs, place):
    reference = linear_model.LogisticRegression(C=1e9, class_weight="balanced", tol=1e-9).fit(FEATURES[:400].astype(float), LABELS[:400])

    predicted = predict(runs["optimum"], place)

    np.testing.assert_allclose(predicted[:, 1:], reference.predict_proba(FEATURES[400:]), atol=2e-4)
    last = list(csv.DictReader((runs["optimum"].path / "metrics.csv").read_text().splitlines()))[-1]
    assert float(last["auc"]) == pytest.approx(sklearn_metrics.roc_auc_score(LABELS[400:], predicted[:, 1:], multi_class="ovr"), abs=1e-9)
    assert float(last["balanced_accuracy"]) == pytest.approx(sklearn_metrics.balanced_accuracy_score(LABELS[400:], predicted[:, 0]), abs=1e-9)


def score_classifier(outputs):
    scores = torch.tensor(outputs).softmax(1).numpy()
    return {
        "f1_macro": sklearn_metrics.f1_score(LABELS[400:], outputs.argmax(1), average="macro"),
        "auc": sklearn_metrics.roc_auc_score(LABELS[400:], scores, multi_class="ovr"),
    }


def score_regression(outputs):
    return {"r2": sklearn_metrics.r2_score(TARGETS[400:], outputs[:, 0])}


@pytest.mark.parametrize("path, loss, metrics, score", [
    ("data.npz", "cross_entropy", ["f1", "auc"], score_classifier), ("line.npz", "half_squared_error", ["r2"], score_regression),
])
def test_a_study_of_a_ring_scores_the_nodes_as_scikit_learn_does(place, tmp_path, path, loss, metrics, score):
    ring = {
        "rounds": 3, "data": {"source": "npz", "path": str(place / path), "clients": 8}, "model": {"kind": "linear", "bias": False, "loss": loss},
        "algorithm": {"name": "dfedsam"}, "topology": {"kind": "ring"}, "local": {"steps": 2, "batch_size": 4, "learning_rate": 0.3},
        "evaluation": {"metrics": metrics, "every": 0},
    }
    measure = "f1_macro" if "f1" in metrics else "r2"

    study = starling.study({"ring": ring}, seeds=1, measure=measure, out=tmp_path / "study")

    run = study.runs["ring"][0]
    nodes = [score(FEATURES[400:].astype(float) @ weights.reshape(-1, 3).T) for weights in np.load(run.path / "model.npz")["params"]]
    for name in nodes[0]:
        assert run[f"mean_node_{name}"][-1] == pytest.approx(np.mean([node[name] for node in nodes]), abs=1e-6)
        assert run[f"mean_node_{name}"][-1] != pytest.approx(run[name][-1], abs=1e-3)
    assert study.table[0]["measure"] == f"mean_node_{measure}"
    assert study.table[0]["result"] == pytest.approx(run[f"mean_node_{measure}"][-1])


@pytest.mark.parametrize("name, reference", [
    ("native", "linear"), ("python", "linear"), ("python-logistic", "logistic"), ("option", "unweighted"), ("fortran", "linear"),
    ("medmnist", "images"),
])
def test_backends_and_layouts_agree(runs, name, reference):
    torch.testing.assert_close(runs[name].state_dict(), runs[reference].state_dict())


def test_predict_applies_a_translated_module_without_its_plug_in(runs, place):
    np.testing.assert_allclose(predict(runs["native"], place), predict(runs["linear"], place), atol=1e-6)


@pytest.mark.parametrize("backend", [{}, {"cpu_backend": "python"}])
def test_a_module_with_its_own_loss_rejects_class_weights(place, backend):
    code, output = call("plan", "net.py", *write_all(place, {"loss": describe(kind="WithLoss", **backend)}), cwd=place)

    assert code == 2 and "WithLoss has its own loss" in output
