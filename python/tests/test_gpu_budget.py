"""What a local step in Python costs on a GPU, and the checks that wait until a client has finished. The second device stands in for the GPU."""

import json
import shutil
from pathlib import Path

import pytest
import torch
from conftest import call, run_all, write_all

if torch.__version__ < (2, 10):
    pytest.skip("the second device needs PyTorch 2.10 or later", allow_module_level=True)

PLUG_IN = """
import json

import second_device
import starling
import torch
from torch import nn

class Net(nn.Module):
    def __init__(self, log: str = "log", normed: bool = False, fault: str = "", bad_step: int = 0):
        super().__init__()
        self.log, self.fault, self.bad_step = log, fault, bad_step
        self.layers = nn.Sequential(nn.Flatten(), nn.Linear(64, 16), nn.BatchNorm1d(16) if normed else nn.Identity(), nn.Linear(16, 10))
        for name in "shift", "scale", "offset":
            self.register_buffer(name, torch.ones(1))

    def forward(self, x):
        z = self.layers(x - self.shift) * self.scale
        # Only a client's batches have this size.
        if not self.training or len(x) != 7:
            return z
        with open(self.log, "a") as file:
            print(json.dumps(second_device.counts), file=file)
        with open(self.log) as file:
            is_bad = len(file.readlines()) == self.bad_step
        if is_bad and self.fault == "buffer":
            self.offset += 1
        # The gradient stays finite, so only the loss shows this fault.
        return z + torch.tensor([-float("inf")] * 9 + [0]).to(z.device) if is_bad and self.fault == "loss" else z

class Samples(torch.utils.data.TensorDataset):
    def __getitem__(self, row):
        second_device.counts["samples"] += 1
        return super().__getitem__(row)

class Work(starling.Task):
    log: str = "log"
    normed: bool = False
    fault: str = ""
    bad_step: int = 0

    def model(self):
        return Net(self.log, self.normed, self.fault, self.bad_step)

    def data(self, train):
        torch.manual_seed(0 if train else 1)
        return Samples(torch.randn(168 if train else 8, 64), torch.arange(168 if train else 8) % 10)
"""
KINDS = ["Net", "Work"]
CLIENTS = 3
ROUNDS = 5
BATCH = 7
ALGORITHMS = {
    "fedavg": dict(algorithm={"name": "fedavg"}),
    "fedau": dict(algorithm={"name": "fedau"}),
    "fedspeed": dict(algorithm={"name": "fedspeed"}),
    "dfedsam": dict(algorithm={"name": "dfedsam"}, topology={"kind": "ring"}),
    "normed": dict(algorithm={"name": "fedavg"}, model={"normed": True}),
}
ONE_BIT = {"name": "onebit_adam", "warmup_rounds": 1, "epsilon": 0.001}
COMPRESSED = {
    "onebit-flat": dict(algorithm=ONE_BIT),
    "onebit-chunks": dict(algorithm={**ONE_BIT, "tensors": "per_tensor", "server_chunks": "workers", "padding": "deepspeed"}),
    "econtrol": dict(algorithm={"name": "econtrol"}, compression={"up": {"kind": "top_k", "fraction": 0.1}}),
}


def experiment(kind, log, steps, model={}, **keys):
    data = {"source": "digits", "train_samples": 168} if kind == "Net" else {"source": kind}
    return {
        "rounds": ROUNDS, "device": "cuda", "data": {**data, "clients": CLIENTS},
        "model": {"kind": kind, "log": log, "cpu_backend": "python", **model},
        "participation": {"kind": "full"}, "local": {"steps": steps, "batch_size": BATCH, "learning_rate": 0.01},
        "evaluation": {"every": ROUNDS}, "output": {"checkpoint_seconds": 3600}, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("budget")
    (folder / "net.py").write_text(PLUG_IN)
    shutil.copy(Path(__file__).with_name("second_device.py"), folder)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    cases = [(kind, name, steps) for kind in KINDS for name in ALGORITHMS for steps in (1, 3)]
    experiments = {
        f"{kind}-{name}-{steps}": experiment(kind, f"{kind}-{name}-{steps}.log", steps, **ALGORITHMS[name]) for kind, name, steps in cases
    }
    for name, down in ("dense", {"kind": "none"}), ("sparse", {"kind": "top_k", "fraction": 0.1}):
        experiments[name] = experiment("Work", f"{name}.log", 1, compression={"down": down})
        experiments[f"{name}-cpu"] = experiment("Work", f"{name}-cpu.log", 1, compression={"down": down}, device="cpu")
    for name, keys in COMPRESSED.items():
        experiments[name] = experiment("Work", f"{name}.log", 1, **keys)
        experiments[f"{name}-cpu"] = experiment("Work", f"{name}-cpu.log", 1, **keys, device="cpu")
    return run_all(home, "net.py", experiments)


# Some rounds also check for hidden state or write interim results.
def count_cheapest_round(log, gradients, counter, rounds=ROUNDS):
    totals = [json.loads(line).get(counter, 0) for line in log.read_text().splitlines()[-rounds * gradients::gradients]]
    return min(after - before for before, after in zip(totals, totals[1:]))


@pytest.fixture(scope="module")
def per_step(home, runs):
    """Returns a function that gives the increase of a counter for each further step of a client."""

    def count(kind, name, counter):
        gradients = CLIENTS * (2 if name in ("fedspeed", "dfedsam") else 1)
        one, three = (count_cheapest_round(home / f"{kind}-{name}-{steps}.log", steps * gradients, counter) for steps in (1, 3))
        return (three - one) / (2 * CLIENTS)

    return count


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("name, round_trips, scalars", [("fedavg", 1, 0), ("fedau", 1, 0), ("fedspeed", 3, 1), ("dfedsam", 3, 1)])
def test_round_trips_and_scalars_per_step(per_step, kind, name, round_trips, scalars):
    assert [per_step(kind, name, counter) for counter in ("round_trips", "downloads", "scalar_reads")] == [round_trips, scalars, 0]


@pytest.mark.parametrize("kind", KINDS)
def test_batch_norm_adds_no_transfer_to_the_two_uploads_of_a_batch(per_step, kind):
    for name in "fedavg", "normed":
        assert [per_step(kind, name, counter) for counter in ("uploads", "downloads", "round_trips", "scalar_reads")] == [2, 0, 1, 0]


@pytest.mark.parametrize("name", ["fedspeed", "dfedsam"])
def test_a_sam_step_reads_its_batch_once(per_step, name):
    assert per_step("Work", name, "samples") == BATCH


@pytest.mark.parametrize("name", ["dense", "sparse"])
def test_neither_a_broadcast_nor_an_update_is_uploaded(runs, home, name):
    # The uploads are the two tensors of each client's batch.
    assert count_cheapest_round(home / f"{name}.log", CLIENTS, "uploads") == 2 * CLIENTS
    assert runs[name].hash == runs[f"{name}-cpu"].hash


@pytest.mark.parametrize("name, round_trips", [("onebit-flat", 32), ("onebit-chunks", 32), ("econtrol", 19)])
def test_round_trips_of_a_compressed_round_do_not_grow_with_the_tensors(runs, home, name, round_trips):
    assert count_cheapest_round(home / f"{name}.log", CLIENTS, "round_trips", rounds=ROUNDS - 2) == round_trips
    assert runs[name]["test_loss"][-1] == pytest.approx(runs[f"{name}-cpu"]["test_loss"][-1], rel=1e-5)
    # Adam takes square roots, which PyTorch may round differently from the engine.
    if name == "econtrol":
        assert runs[name].hash == runs[f"{name}-cpu"].hash


# No check of hidden state falls on the eleventh gradient, which is the third step of the second client.
@pytest.mark.parametrize("kind, name", [("Net", "fedavg"), ("Work", "fedavg"), ("Work", "gossip")])
def test_a_loss_that_is_not_finite_is_reported_with_its_step(home, kind, name):
    keys = dict(algorithm={"name": "dfedavgm"}, topology={"kind": "ring"}) if name == "gossip" else {}
    settings = experiment(kind, f"{kind}-{name}-loss.log", 8, {"fault": "loss", "bad_step": 11}, **keys)
    code, output = call("run", "net.py", *write_all(home, {"loss": settings}), cwd=home)
    assert code == 3 and "the loss of client 1, round 1, step 3 is not finite" in output, output


@pytest.mark.parametrize("kind", KINDS)
def test_a_constant_buffer_that_changes_is_reported_by_name(home, kind):
    settings = experiment(kind, f"{kind}-buffer.log", 4, {"fault": "buffer", "bad_step": 6})
    code, output = call("run", "net.py", *write_all(home, {"buffer": settings}), cwd=home)
    assert code == 1 and "training changes the buffer offset, which a trial step did not change" in output, output
