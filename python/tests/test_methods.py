"""Published methods in Python against plain PyTorch loops, and their costs against counts by hand."""

import csv
import json
import re
import shutil
import zipfile
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import ROOT, call, read_page_files, run_all, write_all
from test_served_code import Server, succeed
from torch.nn import functional as F

import starling as package

PLUG_IN = Path(__file__).with_name("own_methods.py")
SIZES = [20, 21, 22, 23]
ROUNDS = 5
DIM = 4 * 5 + 5 + 5 * 4 + 4
SGD = {"steps": 2, "batch_size": "full", "learning_rate": 0.2}
NET = {"kind": "net", "width": 5, "cpu_backend": "python", "init": {"path": "start.npz"}}
BASE = {
    "rounds": ROUNDS, "data": {"source": "federated-npz", "path": "clients.npz"}, "model": NET, "local": SGD,
    "participation": {"kind": "full"}, "output": {"trajectory": True},
}
MOMENTUM = {"local": {**SGD, "momentum": 0.9, "weight_decay": 0.01}}
PERSONAL = {"evaluation": {"personalised": True}}
NORMED = {"model": {"kind": "normed", "cpu_backend": "python"}}
TOP = {"compression": {"up": {"kind": "top_k", "k": 10}}}
CLOCK = {"devices": {"kind": "uniform", "per_sample": "1ms", "spread": 3}}
ADAM_TASK = {"data": {"source": "AdamBlobs", "clients": 2}, "model": {"kind": "AdamBlobs"}}
EPIDEMIC = {"topology": {"kind": "KnownEpidemic", "cycle": ROUNDS}}


def named(name, **options):
    return {"algorithm": {"name": name, **options}}


EXAMPLES = {
    "fedlc": {**named("FedLC", weighting="uniform"), **MOMENTUM},
    "fedamp": {**named("FedAMP", sigma=4.0), **PERSONAL},
    "epidemic": {**named("dfedavg"), **EPIDEMIC},
    "marina": {**named("LoggedMarina", p=0.5), **TOP, "local": {**SGD, "steps": 1}},
}
EVERYTHING = {**named("Everything"), **NORMED, **TOP, "local": {**SGD, "batch_size": 8, "momentum": 0.5}, "output": {}}
REPEATED = {
    "everything": {**EVERYTHING, **PERSONAL, "output": {"state": True}},
    "dfedsam": {**named("dfedsam"), "topology": {"kind": "Epidemic"}, "model": {"kind": "linear"}},
}
MEASURED = {
    "module": NORMED,
    "personal-layer": {"model": {**NORMED["model"], "parts": {"personal": 1}}},
    "task": {"data": {"source": "Blobs", "clients": 2}, "model": {"kind": "Blobs", "cpu_backend": "python"}},
}


def complete(experiments):
    return {name: {**BASE, **keys} for name, keys in experiments.items()}


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("methods")
    for file in [PLUG_IN, *(ROOT / "examples" / "python" / f"{name}.py" for name in (*EXAMPLES, "fedproto"))]:
        shutil.copy(file, folder)
    (folder / "fedawe.py").write_text(read_page_files("guides/python.md")["fedawe.py"])
    random = np.random.default_rng(0)
    arrays = {}
    # The last client lacks the last class.
    for client, classes in enumerate([[0, 1], [2, 3, 3, 3], [0, 1, 2, 3], [0, 1, 2]]):
        for prefix in f"client{client}_", f"client{client}_test_":
            arrays[f"{prefix}y"] = y = random.choice(classes, SIZES[client])
            arrays[f"{prefix}X"] = (2 * np.eye(4)[y] + random.normal(size=(len(y), 4))).astype(np.float32)
    np.savez(folder / "clients.npz", **arrays)
    np.savez(folder / "three.npz", **{name: array for name, array in arrays.items() if not name.startswith("client3")})
    np.savez(folder / "site.npz", X=arrays["client3_X"], y=arrays["client3_y"])
    np.savez(folder / "start.npz", params=random.normal(0, 0.4, DIM).astype(np.float32))
    return folder


@pytest.fixture(scope="module")
def runs(home):
    once = {"rounds": 1}
    return run_all(home, PLUG_IN.name, complete({
        **EXAMPLES, **REPEATED,
        "unevaluated": EVERYTHING,
        "flipped": {**REPEATED["everything"], "rounds": 2, "attack": {"kind": "label_flip", "clients": [0]}},
        "deadline": {**named("FedAWE"), **CLOCK, "schedule": {"kind": "rounds", "wait_for": 2}},
        "tuned": {**named("Tuned"), **MOMENTUM, "evaluation": {"personalised": True, "stop_at_accuracy": 0.01}},
        "tuned-head": {**once, **named("Tuned"), **PERSONAL, "model": {**NET, "parts": {"personal": 1}}},
        "tuned-task": {**once, **named("Tuned"), **ADAM_TASK},
        "fedavg-task": {**once, **named("fedavg", weighting="uniform"), **ADAM_TASK, **PERSONAL},
        "teaching": {**once, **named("Teaching"), **NORMED},
        "accumulating": {**once, **named("Accumulating")},
        "star": {**once, **named("Ignored"), "topology": {"kind": "Star"}},
        "helpers": {**once, **named("Helpers")},
        "skipping": {"rounds": 2, **named("Skipping"), **TOP},
        "fedavg": {**once, **NORMED, **MOMENTUM},
        "by-samples": {**once, **NORMED, **MOMENTUM, **named("BySamples", weighting="samples")},
        "uniform-buffers": {**once, **NORMED, **named("FedAMP")},
        "nearest": {**once, **named("FedProto", nearest=True), **PERSONAL, "output": {"state": True}},
        **{f"distilling-{way}": {**once, **named("Distilling", way=way)} for way in ("copy", "first", "in-turn")},
        **{f"reading-{way}": {**once, **named("Reading", way=way)} for way in ("batches", "data", "backward", "layers")},
        **{f"measuring-{name}-{flag}": {**once, **keys, **named("Measuring", measures=flag)}
           for name, keys in MEASURED.items() for flag in (True, False)},
    }))


class Plain:
    """The problem of BASE without Starling."""

    def __init__(self, home):
        self.arrays = np.load(home / "clients.npz")
        self.start = torch.tensor(np.load(home / "start.npz")["params"])
        self.counts = np.stack([np.bincount(self.arrays[f"client{client}_y"], minlength=4) for client in range(4)])

    def represent(self, w, prefix):
        return F.linear(torch.tensor(self.arrays[f"{prefix}_X"]), w[:20].view(5, 4), w[20:25]).relu()

    def compute_loss(self, w, client, shift=0):
        logits = F.linear(self.represent(w, f"client{client}"), w[25:45].view(4, 5), w[45:])
        return F.cross_entropy(logits - shift, torch.tensor(self.arrays[f"client{client}_y"]))

    def compute_gradient(self, w, client):
        w = w.clone().requires_grad_()
        return torch.autograd.grad(self.compute_loss(w, client), w)[0]

    def train(self, start, client, shift=0, pull=0, **options):
        w = start.clone().requires_grad_()
        optimizer = torch.optim.SGD([w], 0.2, **options)
        for _ in range(2):
            optimizer.zero_grad()
            (self.compute_loss(w, client, shift) + pull / 2 * (w - start).square().sum()).backward()
            optimizer.step()
        return w.detach()


@pytest.fixture(scope="module")
def plain(home):
    return Plain(home)


def read_last(run):
    return np.load(run.path / "trajectory.npz")["params"][-1]


def read_personal(run):
    return np.load(run.path / "personal.npz")["theta"]


def read_state_hashes(run):
    return [row["state_hash"] for row in csv.DictReader((run.path / "metrics.csv").read_text().splitlines())]


def read_notes(run):
    return run.notes + (run.path / "manifest.json").read_text()


def assert_close(found, expected):
    assert np.abs(found - np.asarray(expected)).max() < 1e-5


def assert_bytes(run, up, down):
    assert (run["bytes_up"] == up).all() and (run["bytes_down"] == down).all(), (run["bytes_up"], run["bytes_down"])


def test_fedlc_matches_a_plain_loop(runs, plain):
    x = plain.start
    shifts = torch.tensor([[n ** -0.25 if n else 100 for n in counts] for counts in plain.counts.tolist()])
    for _ in range(ROUNDS):
        x = sum(plain.train(x, client, shifts[client], momentum=0.9, weight_decay=0.01) for client in range(4)) / 4
    assert_close(read_last(runs["fedlc"]), x)
    assert_bytes(runs["fedlc"], 4 * 4 * DIM, 4 * 4 * DIM)
    assert "apply only to f.train" not in read_notes(runs["fedlc"])


def test_fedamp_matches_a_plain_loop(runs, plain):
    w = plain.start.repeat(4, 1)
    for _ in range(ROUNDS):
        w.requires_grad_()
        attention = sum(1 - torch.exp(-(w[i] - w[j]).square().sum() / 4) for i in range(4) for j in range(i))
        u = w.detach() - 0.5 / 2 * torch.autograd.grad(attention, w)[0]
        w = torch.stack([plain.train(u[client], client, pull=0.1 / 0.5) for client in range(4)])
    assert_close(read_personal(runs["fedamp"]), w)
    assert_bytes(runs["fedamp"], 4 * 4 * DIM, 4 * (8 + 4 * DIM))


def test_epidemic_learning_matches_a_plain_loop(runs, plain):
    random = np.random.default_rng(5)
    models = [plain.start] * 4
    for _ in range(ROUNDS):
        inboxes = [[plain.train(models[node], node)] for node in range(4)]
        for sender in range(4):
            for receiver in random.choice([node for node in range(4) if node != sender], 2, replace=False):
                inboxes[receiver].append(inboxes[sender][0])
        models = [sum(inbox) / len(inbox) for inbox in inboxes]
    assert_close(read_last(runs["epidemic"]), torch.stack(models))
    assert_bytes(runs["epidemic"], 4 * 2 * 4 * DIM, 4 * 2 * 4 * DIM)
    assert runs["epidemic"].notes.count("does not preserve the average model") == 1
    assert json.loads((runs["epidemic"].path / "manifest.json").read_text()).get("spectral_gap") is None


def test_marina_matches_a_plain_loop(runs, plain):
    dense = runs["marina"]["dense"] == 1
    x = plain.start
    estimates = before = None
    for is_dense in dense:
        gradients = torch.stack([plain.compute_gradient(x, client) for client in range(4)])
        if is_dense:
            estimates = gradients
        else:
            change = gradients - before
            estimates = estimates + change * (change.abs() >= change.abs().topk(10).values[:, -1:])
        before = gradients
        x = x - 0.2 * estimates.mean(0)
    assert set(dense[1:]) == {True, False}
    assert_close(read_last(runs["marina"]), x)
    assert_bytes(runs["marina"], 4 * (5 + np.where(dense, 4 + 4 * DIM, 10 * 8)), 4 * (5 + 4 * DIM))
    assert (runs["marina"]["gradients"] == sum(SIZES) * np.where(dense, 1, 2)).all()


@pytest.mark.parametrize("name", [*EXAMPLES, "everything"])
def test_plan_predicts_the_bytes(runs, home, name):
    code, output = call("plan", PLUG_IN.name, f"{name}.yaml", "--json", cwd=home)
    assert code == 0, output
    plan = json.loads(output.splitlines()[-1])
    assert (plan["bytes_up"], plan["bytes_down"]) == (runs[name]["bytes_up"].sum(), runs[name]["bytes_down"].sum())


def test_a_client_whose_update_is_too_late_has_received_one_message(runs):
    assert_bytes(runs["deadline"], 2 * 4 * DIM, 4 * (8 + 4 * DIM))


def test_label_counts_are_those_that_training_sees(runs, plain):
    seen, flipped = (np.load(runs[name].path / "state.npz")["seen"] for name in ("everything", "flipped"))
    assert seen.shape == (ROUNDS, 4, 4) and not seen[0].any()
    assert seen[1].tolist() == plain.counts.tolist()
    assert flipped[1].tolist() == [plain.counts[0, ::-1].tolist(), *plain.counts[1:].tolist()]


def test_a_topology_gets_the_label_counts(runs, plain):
    hub = plain.counts[:, -1].argmax()
    assert hub != 0
    assert_close(read_last(runs["star"])[hub], sum(plain.train(plain.start, node) for node in range(4)) / 4)


@pytest.mark.parametrize("name", MEASURED)
def test_a_pass_over_the_data_is_counted_and_changes_no_state(runs, name):
    measuring, other = runs[f"measuring-{name}-True"], runs[f"measuring-{name}-False"]
    assert read_state_hashes(measuring) == read_state_hashes(other)
    assert measuring["gradients"][0] == 3 * other["gradients"][0]
    assert (measuring["steps"][0], measuring["counted"][0], measuring["gap"][0]) == (2, 0, 0)


@pytest.mark.parametrize(("way", "passes"), [("batches", 2), ("data", 2), ("backward", 3), ("layers", 3)])
def test_only_computed_gradients_are_counted(runs, plain, way, passes):
    checksums = [plain.arrays[f"client{client}_X"][:, 0] @ np.arange(size) for client, size in enumerate(SIZES)]
    assert runs[f"reading-{way}"]["checksum"][0] == pytest.approx(np.mean(checksums), rel=1e-5)
    assert runs[f"reading-{way}"]["gradients"][0] == passes * sum(SIZES)


def test_two_passes_count_twice_even_with_one_backward_pass_each(runs):
    assert runs["accumulating"]["gradients"][0] == 2 * 2 * sum(SIZES)


def test_personal_adapts_the_model_of_the_last_round(runs, plain):
    x = sum(plain.train(plain.start, client, momentum=0.9, weight_decay=0.01) for client in range(4)) / 4
    expected = [plain.train(x, client, momentum=0.9, weight_decay=0.01) + 0.01 * client for client in range(4)]
    assert_close(read_personal(runs["tuned"]), torch.stack(expected))
    hits = [
        F.linear(plain.represent(w, f"client{i}_test"), w[25:45].view(4, 5), w[45:]).argmax(1).numpy() == plain.arrays[f"client{i}_test_y"]
        for i, w in enumerate(expected)]
    assert runs["tuned"]["personal_accuracy"].tolist() == [pytest.approx(np.mean([hit.mean() for hit in hits]))]


def test_personal_also_adapts_a_personal_layer(runs, plain):
    trained = [plain.train(plain.start, client) for client in range(4)]
    start = torch.cat([sum(trained)[:25] / 4, trained[0][25:]])
    assert_close(read_personal(runs["tuned-head"])[0], plain.train(start, 0))


def test_fine_tuning_leaves_a_task_its_own_optimiser(runs):
    assert_close(read_last(runs["tuned-task"]), read_last(runs["fedavg-task"]))


def test_a_copy_on_the_server_has_the_averaged_buffers(runs):
    assert runs["teaching"]["teacher"][0] == 0 < runs["teaching"]["student"][0]


def test_personal_leaves_no_trace_in_training(runs):
    assert read_state_hashes(runs["everything"]) == read_state_hashes(runs["unevaluated"])
    for column in "gradients", "bytes_up", "bytes_down":
        assert list(runs["everything"][column]) == list(runs["unevaluated"][column])
    assert "unseen" not in (runs["everything"].path / "metrics.csv").read_text()


def test_own_weights_and_the_default_client_reproduce_fedavg_with_its_buffers(runs):
    assert_close(read_last(runs["by-samples"]), read_last(runs["fedavg"]))
    assert "averaged uniformly" not in runs["by-samples"].notes


def test_a_copy_is_independent_and_correct_code_gets_no_note(runs):
    for way in "copy", "first", "in-turn":
        run = runs[f"distilling-{way}"]
        assert run.hash == runs["distilling-first"].hash
        assert run["error"][0] == 0 and "copy=True" not in read_notes(run)


@pytest.mark.parametrize(("name", "note"), [
    ("uniform-buffers", "averaged uniformly"),
    ("uniform-buffers", "model.buffers: { kind: personal }"),
    ("skipping", "returned without calling f.pack"),
    ("star", "Ignored.personal has no effect"),
])
def test_a_likely_mistake_gets_a_note(runs, name, note):
    assert note in read_notes(runs[name])


def test_helpers_named_message_and_sends_stay_helpers(runs, plain):
    assert_close(read_last(runs["helpers"]), sum(plain.train(plain.start, client) for client in range(4)) / 4)
    assert_bytes(runs["helpers"], 4 * 4 * DIM, 4 * 4 * DIM)


def test_fedproto_can_predict_the_nearest_prototype(runs, plain):
    prototypes = torch.tensor(np.load(runs["nearest"].path / "state.npz")["protos"][-1]).float()
    hits = [
        torch.cdist(plain.represent(w, f"client{i}_test"), prototypes).argmin(1).numpy() == plain.arrays[f"client{i}_test_y"]
        for i, w in enumerate(torch.tensor(read_personal(runs["nearest"])))]
    assert runs["nearest"]["personal_accuracy"][-1] == pytest.approx(np.mean([hit.mean() for hit in hits]))


def test_two_threads_and_resume_give_the_same_hash(runs, home):
    shorter = run_all(home, PLUG_IN.name, complete({f"{name}-2": {**keys, "rounds": 2, "parallelism": 2} for name, keys in REPEATED.items()}))
    for name, run in zip(REPEATED, shorter.values()):
        assert runs[name].hash in succeed("resume", home / PLUG_IN.name, run.path, "--rounds", ROUNDS)
    assert np.array_equal(read_personal(shorter["everything-2"]), read_personal(runs["everything"]))


def test_a_server_and_an_external_client_give_the_same_hash_and_bytes(runs, home, monkeypatch):
    monkeypatch.chdir(home)
    data = {"source": "federated-npz", "path": "three.npz", "external_clients": 1}
    write_all(home, complete({"site": {**EVERYTHING, "data": data, "federation": {"min_clients": 4}}}))
    server = Server()
    server.start(PLUG_IN.name)
    try:
        ids = succeed("submit", PLUG_IN.name, "everything.yaml", "dfedsam.yaml", "site.yaml", *server.options).split()[-3:]
        succeed("join", PLUG_IN.name, "--client-id", 3, "--data", "site.npz", "--state", "state", *server.options)
        for name, experiment in zip([*REPEATED, "unevaluated"], ids):
            assert runs[name].hash in json.dumps(server.finish(experiment))
            header, *rows = (line.split(",") for line in server.request(f"/{experiment}/files/metrics.csv").splitlines())
            for column in {"bytes_up", "bytes_down", "personal_accuracy"} & set(header):
                assert [float(row[header.index(column)]) for row in rows] == runs[name][column].tolist()
    finally:
        server.stop()


def locate(kind, text):
    before = re.search(rf"class {kind}\(.*?{text}", PLUG_IN.read_text(), re.DOTALL).end()
    return f"{PLUG_IN.name}:{len(PLUG_IN.read_text()[:before].splitlines())}: "


def assert_rejected(home, exit_code, cases):
    files = write_all(home, complete({f"wrong{i}": keys for i, keys in enumerate(cases.values())}))
    code, output = call("run", PLUG_IN.name, *files, cwd=home)
    assert code == exit_code and [pattern for pattern in cases if not re.search(pattern, output)] == [], output


def test_a_wrong_method_or_combination_is_rejected_before_the_run(home):
    sends = locate("WrongSends", "def sends") + ".*"
    assert_rejected(home, 2, {
        sends + "lists 'ful' in round 1.*choose from": named("WrongSends"),
        sends + "lists no update": named("WrongSends", way="none"),
        sends + "must return a list": named("WrongSends", way="text"),
        sends + "gives different names": named("WrongSends", way="state"),
        locate("WrongArguments", "def message") + ".*give it the arguments": named("WrongArguments"),
        "FedAMP needs synchronous rounds": {**named("FedAMP"), **CLOCK, "schedule": {"kind": "asynchronous"}},
        "Marina needs synchronous rounds": {**named("Marina"), **CLOCK, "schedule": {"kind": "asynchronous"}},
        "schedule.late: .*defines sends": {**named("Marina"), **CLOCK, "schedule": {"kind": "rounds", "wait_for": 2, "late": "use"}},
        "compression.down: .*defines sends": {**named("Marina"), "compression": {"down": {"kind": "top_k", "k": 3}}},
        "Marina sends other messages": {**named("Marina"), "secure_aggregation": {"range": 8}},
        "Marina need not send its model": {**named("Marina"), "participation": {"kind": "power-of-choice", "count": 2, "candidates": 3}},
        "local.clip_norm: .*apply f.clip_norm": {**named("FedLC"), "local": {**SGD, "clip_norm": 1}},
        "weight the rows by t.samples": named("BySamples", weighting="samples"),
        "f.label_counts in FedLC needs class labels": {**named("FedLC"), "model": {"kind": "linear", "loss": "half_squared_error"}},
        "Tuned.personal already adapts": {**named("Tuned"), "evaluation": {"personalised": True, "fine_tune": {"steps": 1, "learning_rate": 1}}},
        "sgp needs weights that sum to 1 at every sender": {**named("sgp"), **EPIDEMIC},
        "select at most 511 clients": {**named("Huge"), "model": {"kind": "linear"}, "data": {"source": "digits", "clients": 600}},
    })


def test_a_wrong_message_names_its_line(home):
    message = locate("WrongMessage", "def message") + ".*"
    assert_rejected(home, 1, {
        "also loaded v into student": named("Distilling", way="second"),
        "also loaded v into student, because": named("Distilling", way="later"),
        r"models\[0\] and models\[1\] are the same module": named("Distilling", way="server"),
        message + "'u' is missing and 'v' is unknown": named("WrongMessage"),
        message + "'u' has shape .*declares other shapes": named("WrongMessage", way="shape"),
        message + "changes 'models' in place": named("WrongMessage", way="change"),
        locate("WrongMessage", "t.samples") + ".*not available in message": named("WrongMessage", way="samples"),
    })


def test_an_earlier_run_keeps_its_rounds_and_continues_with_the_corrections(folder):
    with zipfile.ZipFile(ROOT / "python/tests/stored/20d4eb6b-methods.zip") as stored:
        stored.extractall()
    [earlier] = Path("runs/earlier").iterdir()

    output = succeed("resume", "net.py", earlier, "--rounds", 3)

    run = package.load(earlier)
    assert "the method personal is ignored" in output
    assert run["gradients"].tolist() == [2 * 2 * 10 * 16] * 2 + [2 * 10 * 16]
    # The method returns a model of zeros, which only guesses.
    assert run["personal_accuracy"][-2] > 0.5 > run["personal_accuracy"][-1]
