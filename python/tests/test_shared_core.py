"""A worker and the engine's thread are bound to one core only while they wait for each other."""

import os
import shlex
import subprocess
import sys

import pytest
from conftest import ORDINARY_WORKERS, write_all

from starling._protocol import shared_core
from starling._protocol.shared_core import NO_CORE, SharedCore

pytestmark = pytest.mark.skipif(sys.platform != "linux" or len(os.sched_getaffinity(0)) < 2, reason="needs two cores on Linux")

# The engine's thread binds itself before it sends a call, so the task sees that affinity throughout its step.
PLUG_IN = """
import os

import starling
import torch
from starling._protocol import shared_core
from torch import nn

shared_core._count_running_threads = lambda: 0

def count_cores(thread):
    try:
        return len(os.sched_getaffinity(int(thread)))
    except ProcessLookupError:
        return 0

class Work(starling.Task):
    def model(self):
        return nn.Linear(4, 3)

    def data(self, train):
        torch.manual_seed(train)
        return torch.utils.data.TensorDataset(torch.randn(60, 4), torch.arange(60) % 3)

    def loss(self, model, batch):
        bound = [count_cores(thread) for thread in os.listdir(f"/proc/{os.getppid()}/task")].count(1)
        with open("cores.log", "a") as file:
            print(count_cores(0), bound, file=file)
        return nn.functional.cross_entropy(model(batch[0]), batch[1])
"""


def take_steps(core, count):
    """Returns the answer and the thread's cores for each wait."""
    waits = []
    for _ in range(count):
        core.is_wanted = True
        waits.append((core.hold_if_wanted(), os.sched_getaffinity(0)))
        core.release()
    return waits


def test_a_worker_is_bound_only_while_it_waits_after_a_step(monkeypatch):
    monkeypatch.setattr(shared_core, "_count_running_threads", lambda: 1)
    allowed = os.sched_getaffinity(0)
    core = SharedCore()

    held, cores = take_steps(core, 40)[-1]

    assert cores == {held}
    assert core.hold_if_wanted() == NO_CORE
    assert os.sched_getaffinity(0) == allowed


def test_a_worker_is_not_bound_once_all_cores_are_busy(monkeypatch):
    loads = iter([1, *[os.cpu_count()] * 10])
    monkeypatch.setattr(shared_core, "_count_running_threads", lambda: next(loads))

    waits = take_steps(SharedCore(), 200)

    assert waits[100][0] != NO_CORE
    assert waits[-1] == (NO_CORE, os.sched_getaffinity(0))


def test_a_worker_continues_if_it_may_not_bind_itself(monkeypatch):
    def refuse(thread, cores):
        raise PermissionError

    monkeypatch.setattr(shared_core, "_count_running_threads", lambda: 1)
    monkeypatch.setattr(os, "sched_setaffinity", refuse)

    assert take_steps(SharedCore(), 40)[-1][0] == NO_CORE


def test_the_load_counts_this_thread():
    assert 1 <= shared_core._count_running_threads() < 10_000


def test_the_engine_joins_the_worker_for_steps_and_user_code_has_all_cores(tmp_path):
    (tmp_path / "net.py").write_text(PLUG_IN)
    experiment = {
        "rounds": 1, "parallelism": 1, "data": {"source": "Work", "clients": 1}, "model": {"kind": "Work"},
        "participation": {"kind": "full"}, "local": {"steps": 60, "batch_size": 8, "learning_rate": 0.1},
    }

    line = [*shlex.split(os.environ["STARLING"]), "run", "net.py", *write_all(tmp_path, {"work": experiment})]
    subprocess.run(line, cwd=tmp_path, env={**os.environ, **ORDINARY_WORKERS}, stdin=subprocess.DEVNULL, check=True, timeout=300)

    own, bound = zip(*(map(int, line.split()) for line in (tmp_path / "cores.log").read_text().splitlines()))
    assert set(own) == {len(os.sched_getaffinity(0))}
    assert sum(bound) >= 20
    assert bound[-1] == 0
