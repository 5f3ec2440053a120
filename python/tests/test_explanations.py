"""The numbers that explain a result: the accuracies of nodes, what compression loses, and the tables that compare them."""

import re
import shutil
from pathlib import Path

import numpy as np
import pytest
from conftest import ROOT, call, run_all, write_all
from test_served_code import Server

import starling

PLUG_IN = """
import starling

class Logging(starling.Algorithm):
    def client(self, f, x):
        f.log(upload_norm=7)
        return dict(dx=f.train(x) - x)
"""
CLIENTS, RATE = 4, 0.5
X = np.random.default_rng(0).normal(size=(CLIENTS + 1, 40, 5)).astype(np.float32)
Y = X[..., :3].argmax(-1)
TOP_K = {"kind": "top_k", "k": 3}
REQUESTED = dict(evaluation={"metrics": ["upload_norm", "compression_error"]})
NODES = dict(topology={"kind": "ring"})
UPLOADS = {
    "fedavg": dict(compression={"up": {**TOP_K, "error_feedback": True}}, output={"trajectory": True}),
    "fedau": dict(compression={"up": TOP_K, "down": TOP_K}),
    "fedspeed": {},
    "econtrol": dict(compression={"up": TOP_K}),
    "onebit_adam": dict(algorithm={"name": "onebit_adam", "warmup_rounds": 0, "epsilon": 1}),
}


def experiment(name, **keys):
    return {
        "rounds": 3, "data": {"source": "federated-npz", "path": "rows.npz"}, "model": {"kind": "linear", "init": "zeros"},
        "local": {"steps": 1, "batch_size": "full", "learning_rate": RATE}, "algorithm": {"name": name}, "participation": {"kind": "full"}, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("explanations")
    (folder / "net.py").write_text(PLUG_IN)
    arrays = {f"client{i}_{name}": values[i] for i in range(CLIENTS) for name, values in dict(X=X, y=Y).items()}
    np.savez(folder / "rows.npz", **arrays, test_X=X[-1], test_y=Y[-1])
    return folder


@pytest.fixture(scope="module")
def runs(home):
    return run_all(home, "net.py", {
        **{name: experiment(name, **keys, **REQUESTED) for name, keys in UPLOADS.items()},
        **{f"{name}-plain": experiment(name, **keys) for name, keys in UPLOADS.items()},
        "nodes": experiment("dfedsam", **NODES),
        "attacked": experiment("dfedsam", **NODES, attack={"kind": "sign_flip", "clients": [2]}),
        "logging": experiment("Logging"),
    })


def succeed(*arguments, cwd=None):
    code, output = call(*arguments, cwd=cwd)
    assert code == 0, output
    return output


def compute_logits(x, inputs):
    return inputs @ x[:15].reshape(3, 5).T + x[15:]


def compute_gradients(x):
    scores = np.exp(compute_logits(x, X[:-1]))
    errors = scores / scores.sum(-1, keepdims=True) - np.eye(3)[Y[:-1]]
    return np.c_[np.einsum("cnk,cnf->ckf", errors, X[:-1]).reshape(CLIENTS, -1), errors.sum(1)] / X.shape[1]


def average_norms(rows):
    return pytest.approx(np.linalg.norm(rows, axis=1).mean(), rel=1e-5)


def check_nodes(run):
    expected = [(compute_logits(x, X[-1]).argmax(1) == Y[-1]).mean() for x in np.load(run.path / "model.npz")["params"]]
    assert list(run.clients["node_accuracy"]) == expected and len(set(expected)) > 1
    assert np.mean(expected) == pytest.approx(run["mean_node_accuracy"][-1])


def test_the_accuracies_of_nodes_are_those_of_their_models_also_after_a_resume(runs):
    check_nodes(runs["nodes"])
    for name in "clients.csv", "manifest.json":
        (runs["nodes"].path / name).unlink()
    succeed("resume", runs["nodes"].path)
    check_nodes(starling.load(runs["nodes"].path))
    attacked = runs["attacked"].clients["node_accuracy"]
    assert np.isnan(attacked[2]) and np.nanmean(attacked) == pytest.approx(runs["attacked"]["mean_node_accuracy"][-1])


def test_the_norms_of_uploads_and_errors(runs):
    error = 0
    for number, x in enumerate([np.zeros(18), *np.load(runs["fedavg"].path / "trajectory.npz")["params"][:-1]]):
        updates = -RATE * compute_gradients(x)
        error = updates + error
        np.put_along_axis(error, np.argsort(-abs(error))[:, :3], 0, axis=1)
        # In round 1, FedAU equals FedAvg. Its downlink must add nothing.
        for name in ["fedavg", "fedau"] if number == 0 else ["fedavg"]:
            assert runs[name]["upload_norm"][number] == average_norms(updates)
            assert runs[name]["compression_error"][number] == average_norms(error)
    momenta = 0.1 * compute_gradients(np.zeros(18))
    assert runs["onebit_adam"]["compression_error"][0] == average_norms(abs(momenta) - np.sqrt((momenta ** 2).mean(1, keepdims=True)))
    assert np.isnan(runs["onebit_adam"]["upload_norm"]).all() and np.isnan(runs["econtrol"]["compression_error"][0])
    assert list(runs["fedspeed"]["compression_error"]) == [0, 0, 0]


@pytest.mark.parametrize("name", UPLOADS)
def test_requesting_them_changes_no_state(runs, name):
    requested, plain = ((runs[arm].path / "metrics.csv").read_text() for arm in (name, f"{name}-plain"))
    assert re.findall("[0-9a-f]{64}", requested) == re.findall("[0-9a-f]{64}", plain) != [] and "upload_norm" not in plain
    succeed("verify", runs[name].path)


def test_their_names_are_reserved_only_on_request(home, runs):
    assert list(runs["logging"]["upload_norm"]) == [7, 7, 7]
    for file, expected in ("logging.yaml", "'upload_norm' is in evaluation.metrics"), ("nodes.yaml", "describes uploads to a server"):
        code, output = call("run", "net.py", file, "--set", "evaluation.metrics=[upload_norm]", cwd=home)
        assert code != 0 and expected in output, output


def test_a_server_records_the_same_numbers(home, runs, monkeypatch):
    monkeypatch.chdir(home)
    server = Server()
    server.start()
    try:
        nodes, fedau = (starling.load(succeed("run", f"{name}.yaml", *server.options, "--quiet").split()[-1]) for name in ("nodes", "fedau"))
    finally:
        server.stop()
    check_nodes(nodes)
    for name in "upload_norm", "compression_error":
        assert list(fedau[name]) == list(runs["fedau"][name])


def test_directories_of_runs_are_compared_at_equal_uploads(home, runs):
    # Three of 18 values take 24 of 72 bytes.
    output = succeed("compare", "runs/fedspeed-plain", "runs/fedavg-plain", "--at", "bytes_up", cwd=home)
    assert "bytes up" in output and "×0.3" in output and "288 B of uploads" in " ".join(output.split()), output
    page = (home / "comparison.html").read_text()
    assert "2 arms &#183; 1 seed" in page and str(home) not in page


def test_a_page_marks_a_target_that_was_reached_in_a_skipped_evaluation(home, runs):
    sparse = succeed("run", "fedspeed-plain.yaml", "--set", "evaluation.every=3", "--set", "name=sparse", "--quiet", cwd=home).split()[-1]
    output = succeed("compare", "runs/fedavg-plain", sparse, "--target", "0.1", cwd=home)
    assert (home / "comparison.html").read_text().count('"\\u2264 3"') == 1 and "≤" not in output.split("\n\n")[0]


def test_a_central_arm_is_compared_with_the_models_of_nodes(home, runs):
    succeed("run", "fedavg-plain.yaml", "nodes.yaml", "--seeds", 2, "--measure", "mean_node_accuracy", "--out", "mixed", cwd=home)
    expected = runs["nodes"]["mean_node_accuracy"][-1] - runs["fedavg"]["test_accuracy"][-1]
    assert starling.Study(home / "mixed").table[1]["difference"] == pytest.approx(expected)


def test_a_sweep_has_one_table_and_survives_other_line_endings_and_comments(folder):
    partitions = ",".join(f"{{kind: dirichlet-per-client, alpha: {alpha}, refill: true}}" for alpha in (0.6, 0.3, 0.1))
    files = write_all(folder, {name: {"model": {"kind": "linear"}, "algorithm": {"name": name}} for name in ("fedavg", "fedprox")})
    command = ["run", *files, "--seeds", 2, "--vary", f"data.partition={{kind: iid}},{partitions}", "--keep-checkpoints", "--out", "s"]
    succeed(*command)
    latex = Path("s/table.tex").read_text()
    assert latex.count("\\midrule") == 1 and "& iid & \\multicolumn{3}{c}{dirichlet-per-client}" in latex and "& alpha 0.6 & alpha 0.3 &" in latex

    directories = sorted(path.parent for path in Path("s").rglob("metrics.csv"))
    before = succeed("compare", "s"), succeed("compare", *directories)
    with open(directories[0] / "experiment.yaml", "a") as file:
        file.write("# OOM in round 3: lowered the cache\nmax_memory: 1GB  # was: more\n")
    for path in Path("s").rglob("*"):
        if path.suffix in (".csv", ".yaml", ".json", ".txt", ".md", ".tex", ".svg"):
            path.write_bytes(path.read_bytes().replace(b"\n", b"\r\n"))
    assert (succeed("compare", "s"), succeed("compare", *directories)) == before
    assert "identical" in succeed("verify", "s") and "16 kept" in succeed(*command) and "identical" in succeed("verify", "s/study.zip")
    succeed("resume", shutil.copytree(directories[0], "longer"), "--rounds", 6)
    assert "identical" in succeed("verify", "longer")

    metrics = directories[0] / "metrics.csv"
    metrics.write_bytes(metrics.read_bytes().replace(b"\n1,", b"\n1,1"))
    assert "was changed" in call("compare", "s")[1]


def test_advice_works_when_it_is_followed(folder):
    command = ["run", ROOT / "examples/econtrol.yaml", "--set", "rounds=3000", "--out", "runs", "--set"]
    code, output = call(*command, "algorithm.eta=1")
    assert code == 3 and "algorithm.eta may be too large" in output, output
    assert "`starling page`" in call("report", "runs/econtrol")[1]
    succeed(*command, "algorithm.eta=null")
    succeed("plan", ROOT / "examples/dfedsam.yaml", "--set", "algorithm={name: fedavg}", "--set", "topology=null")


@pytest.mark.parametrize("arguments, expected", [
    ("rnu", "did you mean run?"), ("run digits.yaml --seed 3", "use --set seed=3."), ("run digits.yaml --queit", "did you mean --quiet?"),
    ("run digits.yaml --set algorithm.name=1bit-adam", "is unknown (did you mean onebit_adam?)"), ("new experiment dfedsam", "uses FedAvg"),
])
def test_first_attempts_get_help(folder, arguments, expected):
    assert expected in call(*arguments.split())[1]
