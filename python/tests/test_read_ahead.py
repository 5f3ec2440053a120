"""Loader processes that read a task's samples ahead. They must change nothing but the time."""

import os
import pickle
import shlex
import subprocess
import sys
import time
from pathlib import Path

import numpy as np
import pytest
import torch
from conftest import ORDINARY_WORKERS, call, run_all, write_all

from starling import Task
from starling._data import read_ahead
from starling._data.read_ahead import ReadAhead
from starling._data.references import Reference
from starling._data.sample_pickle import dump_samples
from starling._data.task_data import TaskData
from starling._protocol import notes

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="loaders exist only on Linux")

PLUG_IN = """
import os
import random
import time

import numpy as np
import starling
import torch
from starling._data import sample_cache
from torch import nn

WORKER = os.getpid()

# Only the samples that loaders have read are cached, however slow this machine is.
sample_cache._SLOW_SAMPLE_SECONDS = 1000

class Noisy:
    def __init__(self, log, count):
        self.log, self.x = log, torch.randn(count, 4)

    def __len__(self):
        return len(self.x)

    def __getitem__(self, row):
        if os.getpid() != WORKER:
            with open(self.log, "a") as file:
                print(row, os.getpid(), WORKER, file=file)
        return self.x[row] + torch.randn(4) + np.random.rand() + random.random(), row

class Counting(Noisy):
    reads = 0

    def __getitem__(self, row):
        self.reads += 1
        x, _ = super().__getitem__(row)
        return x + self.reads // 500, row

class Work(starling.Task):
    log: str = "log"

    def model(self):
        return nn.Sequential(nn.Dropout(0.1), nn.Linear(4, 3))

    def data(self, train):
        return self.generate(train, 0)

    def generate(self, train, client):
        torch.manual_seed(2 * client + train)
        return Noisy(f"{self.log}.{'train' if train else 'test'}", 160 if train else 80)

    def loss(self, model, batch):
        return nn.functional.cross_entropy(model(batch[0]), batch[1] % 3)

    def outputs(self, model, batch):
        return None

class Sites(Work):
    def data(self, train, client):
        return self.generate(train, client)

class Fitting(Work):
    def fit(self, model, loader, step):
        for batch in loader:
            model.zero_grad()
            self.loss(model, batch).backward()
            for p in model.parameters():
                p.data -= step.rate * p.grad

class Stateful(Work):
    def data(self, train):
        torch.manual_seed(train)
        return torch.utils.data.Subset(Counting("stateful", 160), range(160))

class Waiting(Work):
    def loss(self, model, batch, step):
        deadline = time.monotonic() + 60
        while step.is_training and step.round == 1 and 3 <= step.number < 8 and not self.has_read_beyond(batch[1].max()):
            assert time.monotonic() < deadline, "no later batch was read during this step"
            time.sleep(0.01)
        return super().loss(model, batch)

    def has_read_beyond(self, row):
        with open(f"{self.log}.train", "a+") as file:
            file.seek(0)
            return any(int(line.split()[0]) > row for line in file)

class Plain(starling.Algorithm):
    def client(self, f, x):
        y = x.clone()
        for batch in f.batches():
            y -= f.rate * f.gradient(y, batch)
        return dict(dx=y - x)
"""
LOCAL = {"steps": 10, "batch_size": 8, "learning_rate": 0.1}
SETTINGS = {
    "fedavg": dict(kind="Work"),
    "fedspeed": dict(kind="Work", algorithm={"name": "fedspeed"}),
    "gossip": dict(kind="Work", algorithm={"name": "dfedavgm"}, topology={"kind": "complete"}),
    "python": dict(kind="Work", algorithm={"name": "Plain"}),
    "sites": dict(kind="Sites"),
    "fit": dict(kind="Fitting"),
    "stateful": dict(kind="Stateful"),
}


def experiment(kind, log, clients=2, **keys):
    return {
        "rounds": 2, "data": {"source": kind, "clients": clients}, "model": {"kind": kind, "log": log}, "participation": {"kind": "full"},
        "local": LOCAL, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("read-ahead")
    (folder / "net.py").write_text(PLUG_IN)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    """The runs by their number of loaders."""
    results = {}
    for loaders, names in (0, SETTINGS), (1, SETTINGS), (3, ["fedavg"]):
        experiments = {name: experiment(log=f"{name}-{loaders}", **SETTINGS[name]) for name in names}
        if loaders == 1:
            experiments["waiting"] = experiment("Waiting", "waiting", clients=1, local={**LOCAL, "shuffle": False}, evaluation={"every": 0})
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("STARLING_LOADERS", str(loaders))
            results[loaders] = run_all(home, "net.py", experiments)
    return results


@pytest.mark.parametrize("name, loaders", [*((name, 1) for name in SETTINGS), ("fedavg", 3)])
def test_results_do_not_depend_on_the_number_of_loaders(runs, name, loaders):
    alone, helped = runs[0][name], runs[loaders][name]
    assert helped.hash == alone.hash
    assert all(list(helped[key]) == list(alone[key]) for key in ("train_loss", "test_loss"))


@pytest.mark.parametrize("name", [name for name in SETTINGS if name != "stateful"])
def test_loaders_read_training_and_test_samples(home, runs, name):
    assert not list(home.glob(f"{name}-0.*"))
    assert all((home / f"{name}-1.{split}").stat().st_size > 0 for split in ("train", "test"))


def test_a_later_batch_is_read_during_a_step(runs):
    assert len(runs[1]["waiting"].hash) == 64


def test_an_invalid_number_of_loaders_is_rejected(home, monkeypatch):
    monkeypatch.setenv("STARLING_LOADERS", "many")
    code, output = call("run", "net.py", *write_all(home, {"invalid": experiment("Work", "invalid")}), cwd=home)
    assert code == 2 and "STARLING_LOADERS: 'many' is not allowed" in output, output


def wait_until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def is_running(process):
    try:
        return Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False


def test_no_process_survives_a_killed_engine(home):
    line = [*shlex.split(os.environ["STARLING"]), "run", "net.py", *write_all(home, {"killed": experiment("Work", "killed", rounds=100_000)})]
    log = home / "killed.train"
    with subprocess.Popen(line, cwd=home, env={**os.environ, **ORDINARY_WORKERS, "STARLING_LOADERS": "2"}, stdout=subprocess.DEVNULL) as engine:
        try:
            wait_until(lambda: log.exists() and log.stat().st_size > 2000)
        finally:
            engine.kill()
    processes = {process for line in log.read_text().splitlines() for process in line.split()[1:]}
    assert len(processes) >= 3
    wait_until(lambda: not any(map(is_running, processes)))


class Given(Task):
    def data(self, train):
        return self.samples


class Rows:
    def __init__(self, read):
        self.read = read

    def __len__(self):
        return 64

    def __getitem__(self, row):
        return self.read(row), os.getpid()


@pytest.fixture
def read_all():
    """Returns a function that reads 64 samples in announced batches, and returns their values and the number that loaders have read."""
    threads = torch.get_num_threads()
    torch.set_num_threads(1)

    def read(read_row, between=lambda: None, is_forced=True):
        task = Given()
        task.samples = Rows(read_row)
        data = TaskData(task, {})
        batches = [[Reference(0, row, row) for row in range(first, first + 8)] for first in range(0, 64, 8)]
        reader = ReadAhead(2, is_forced)
        samples = []
        try:
            for batch in batches:
                reader.expect(batch)
                samples += reader.read(data, batch)
                between()
        finally:
            reader.stop()
        return [value for value, _ in samples], sum(process != os.getpid() for _, process in samples)

    notes.take()
    yield read
    notes.take()
    torch.set_num_threads(threads)


def test_an_error_is_raised_by_the_worker_for_the_batch_that_has_it(read_all):
    finished = []
    with pytest.raises(ZeroDivisionError):
        read_all(lambda row: 1 / (row - 43), lambda: finished.append(True))
    assert len(finished) == 5


def test_a_change_between_batches_reaches_the_samples(read_all):
    level = [0]
    steps = iter(range(1, 9))
    values, from_loaders = read_all(lambda row: level[0], lambda: level.__setitem__(0, next(steps) // 4))
    assert (values, from_loaders) == ([0] * 32 + [1] * 32, 24)


def test_a_generator_of_the_dataset_draws_as_without_loaders(read_all):
    generator = np.random.default_rng(0)
    assert read_all(lambda row: generator.random()) == (np.random.default_rng(0).random(64).tolist(), 0)


def test_loaders_have_their_own_position_in_an_open_file(read_all, tmp_path):
    (tmp_path / "rows").write_bytes(bytes(range(64)))
    with open(tmp_path / "rows", "rb", buffering=0) as file:
        values, from_loaders = read_all(lambda row: file.read(1)[0] if file.seek(row) == row else None)
        assert (values, from_loaders, file.tell()) == (list(range(64)), 56, 8)


def test_the_worker_takes_over_from_a_loader_that_dies_or_is_stuck(read_all, monkeypatch):
    worker = os.getpid()
    assert read_all(lambda row: row if os.getpid() == worker or row < 24 else os._exit(1)) == (list(range(64)), 16)
    monkeypatch.setattr(read_ahead, "_PATIENCE_SECONDS", 0.1)
    assert read_all(lambda row: row if os.getpid() == worker else time.sleep(600)) == (list(range(64)), 0)


@pytest.mark.parametrize("in_loader, reason", [
    (lambda: 1 / 0, "a loader process has failed (ZeroDivisionError: division by zero)"),
    (lambda: os._exit(1), "a loader process has ended"),
    (lambda: {1}, "a sample cannot be copied between processes (a set)"),
])
def test_a_note_says_why_loaders_have_stopped(read_all, in_loader, reason):
    worker = os.getpid()
    assert read_all(lambda row: row if os.getpid() == worker else in_loader()) == (list(range(64)), 0)
    assert f"Samples are not read ahead, because {reason}." in notes.take()[-1][1]


def test_loaders_start_only_for_slow_samples(read_all, monkeypatch):
    monkeypatch.setattr(read_ahead, "_START_SECONDS", 0.01)
    assert read_all(lambda row: time.sleep(0.002), is_forced=False)[1] > 0
    monkeypatch.setattr(read_ahead, "_SLOW_SAMPLE_SECONDS", 10)
    assert read_all(lambda row: time.sleep(0.002), is_forced=False)[1] == 0


def test_the_copy_of_a_sample_has_its_types_and_strides():
    image = torch.arange(60.0).view(4, 5, 3).permute(2, 0, 1)[:, 1:3]
    array = np.arange(12).reshape(3, 4, 1).transpose(2, 0, 1)
    tensors = [image, torch.tensor(True), torch.ones(2, dtype=torch.bfloat16), torch.empty(0, 4), torch.ones(1).expand(3)]
    *copies, other = pickle.loads(dump_samples([*tensors, {"array": array, "label": np.int32(3)}]))
    assert all(copy.equal(t) and (copy.dtype, copy.stride()) == (t.dtype, t.stride()) for copy, t in zip(copies, tensors))
    assert (other["array"].tolist(), other["array"].strides, type(other["label"])) == (array.tolist(), array.strides, np.int32)
    for sample in {1, 2}, Rows(None), torch.ones(1, requires_grad=True), array[:, ::-1]:
        with pytest.raises(pickle.PicklingError):
            dump_samples([sample])
