"""One table of stateful objects, against the three checks that use the walker: of training calls, of datasets and of translations."""

import argparse
import array
import collections
import dataclasses
import functools
import io
import itertools
import queue
import random
import shutil
import string
import types

import numpy as np
import pytest
import torch
from conftest import ROOT, call, write_all
from torch import nn

import starling
from starling._algorithms.compressor_code import CompressorCode
from starling._algorithms.message_origin import Origin
from starling._graph.graph_builder import Tensors
from starling._graph.graph_format import Unsupported
from starling._graph.graph_state import PythonState
from starling._protocol import notes
from starling._state.dataset_watch import DatasetWatch
from starling._state.variable_watch import VariableWatch


@dataclasses.dataclass
class Clock:
    calls: int = 0

    def tick(self):
        return tick(self)


class Slots:
    __slots__ = ("other", "calls")


class InheritedSlots(Slots):
    pass


class PrivateSlot:
    __slots__ = "__calls"

    def __init__(self):
        self.__calls = 0

    def __call__(self):
        self.__calls += 1
        return self.__calls


class Items(list):
    pass


class OwnRandom(random.Random):
    pass


def tick(holder):
    holder.calls = getattr(holder, "calls", 0) + 1
    return holder.calls


def increment(items):
    items[0] += 1
    return int(items[0])


def replace_member(members):
    members.add(members.pop() + 1)
    return max(members)


def invoke(function):
    return function()


def create_closure():
    calls = 0

    def count():
        nonlocal calls
        calls += 1
        return calls

    return count


def delegate():
    yield from range(100)


# Each kind has a function that creates the object, and one that advances it and returns its new value.
RESTORABLE = {
    "dataclass": (Clock, tick),
    "slots": (Slots, tick),
    "inherited slots": (InheritedSlots, tick),
    "private slot": (PrivateSlot, invoke),
    "namespace": (types.SimpleNamespace, tick),
    "arguments": (argparse.Namespace, tick),
    "layer": (nn.Identity, tick),
    "class attribute": (lambda: type("Shared", (), {"calls": 0})(), lambda value: tick(type(value))),
    "attribute of a list": (Items, tick),
    "list": (lambda: [0], increment),
    "dict": (lambda: {0: 0}, increment),
    "Counter": (collections.Counter, increment),
    "UserDict": (lambda: collections.UserDict({0: 0}), increment),
    "deque": (lambda: collections.deque([0]), increment),
    "queue": (queue.Queue, lambda value: value.put(0) or value.qsize()),
    "set": (lambda: {0}, replace_member),
    "object in a frozenset": (lambda: frozenset([Slots()]), lambda value: tick(*value)),
    "bytearray": (lambda: bytearray(1), increment),
    "array": (lambda: array.array("i", [0]), increment),
    "NumPy array": (lambda: np.zeros(1), increment),
    "object in a NumPy array": (lambda: np.array([Clock()]), lambda value: tick(*value)),
    "tensor": (lambda: torch.zeros(1), increment),
    "closure": (create_closure, invoke),
    "decorated closure": (lambda: torch.no_grad()(create_closure()), invoke),
    "function attribute": (create_closure, tick),
    "default": (lambda: lambda items=[0]: increment(items), invoke),
    "keyword default": (lambda: lambda *, items=[0]: increment(items), invoke),
    "bound method": (lambda: Clock().tick, invoke),
    "built-in method": (lambda: [3, 2, 1].pop, invoke),
    "partial": (lambda: functools.partial(tick, Clock()), invoke),
    "library object": (lambda: string.Template(""), tick),
}
RANDOM = {
    "Random": (random.Random, lambda value: value.random()),
    "subclass of Random": (OwnRandom, lambda value: value.random()),
    "RandomState": (np.random.RandomState, lambda value: value.random()),
    "NumPy generator": (np.random.default_rng, lambda value: value.random()),
    "PyTorch generator": (torch.Generator, lambda value: torch.rand(1, generator=value).item()),
}
ITERATORS = {
    "generator": (lambda: (number for number in range(100)), next),
    "delegating generator": (delegate, next),
    "count": (itertools.count, next),
    "method of an iterator": (lambda: itertools.count().__next__, invoke),
    "cycle": (lambda: itertools.cycle([1, 2, 3]), next),
    "list iterator": (lambda: iter([1, 2, 3]), next),
    "map": (lambda: map(float, range(100)), next),
    "loader": (lambda: iter(torch.utils.data.DataLoader(range(100))), next),
    "file": (lambda: io.StringIO("a\nb\nc\n"), next),
}
KINDS = {**RESTORABLE, **RANDOM, **ITERATORS}
EXEMPT = {
    ("training", "library object"): "loggers, progress bars and tokenisers change all the time, and must not be restored",
    ("training", "file"): "it is usually a log",
    ("training", "queue"): "another thread uses it, so it must not be restored",
    ("dataset", "file"): "its position is in the operating system, and the watch compares only Python objects",
}


class Holder(nn.Module):
    def __init__(self, kind):
        super().__init__()
        self.held = [KINDS[kind][0]()]


def advance(holder, kind):
    return KINDS[kind][1](holder.held[0])


@pytest.mark.parametrize("kind", [kind for kind in KINDS if ("training", kind) not in EXEMPT])
def test_the_check_of_training_calls_names_the_variable(kind):
    holder = types.SimpleNamespace(held=Holder(kind).held)
    watch = VariableWatch(holder)
    assert watch.find_changes() == []
    restore = watch.back_up(["SimpleNamespace.held"])

    first = advance(holder, kind)
    assert watch.find_notable_changes() == ["SimpleNamespace.held"]
    before = watch.read()
    advance(holder, kind)
    assert watch.find_changes(before) == ["SimpleNamespace.held"]

    assert (restore is not None) == (kind not in ITERATORS)
    for _ in range(2 if restore else 0):
        restore()
        assert advance(holder, kind) == first


@pytest.mark.parametrize("kind", [kind for kind in KINDS if ("dataset", kind) not in EXEMPT])
def test_the_check_of_datasets_notices_the_change(kind):
    holder = types.SimpleNamespace(held=Holder(kind).held)
    watch = DatasetWatch(holder)
    assert watch.has_changed() == (kind in ITERATORS)

    advance(holder, kind)

    assert watch.has_changed()


@pytest.mark.parametrize("kind", [*RESTORABLE, *RANDOM])
def test_the_check_of_translations_finds_and_undoes_the_change(kind):
    holder = Holder(kind)
    state = PythonState(holder, Tensors(holder, []))
    before = state.read()
    assert state.find_change(before) is None

    first = advance(holder, kind)

    assert state.find_change(before).startswith("self.held")
    state.restore()
    assert advance(holder, kind) == first


@pytest.mark.parametrize("kind", ITERATORS)
def test_a_module_with_an_iterator_is_not_translated(kind):
    holder = Holder(kind)
    with pytest.raises(Unsupported, match="self.held is an iterator"):
        PythonState(holder, Tensors(holder, []))


def test_the_slots_of_the_watched_object_are_variables():
    owner = Slots()
    watch = VariableWatch(owner)
    restore = watch.back_up([])

    tick(owner)

    assert watch.find_changes() == ["Slots.calls"]
    restore()
    assert not hasattr(owner, "calls")


def test_the_global_generators_are_not_state():
    owner = types.SimpleNamespace(draws=[random.random, np.random.rand])
    watch = VariableWatch(owner)

    for draw in owner.draws:
        draw()

    assert watch.find_changes() == []


def test_an_iterator_in_a_compressor_gets_a_note():
    class Scheduled(starling.Compressor):
        def __init__(self):
            self.schedule = delegate()

        def encode(self, v, layout, rng):
            return dict(values=v if next(self.schedule) < 50 else v.sign())

        def decode(self, layout, rng, *, values):
            return values

    code = CompressorCode(Scheduled(), Scheduled(), starling.Layout(w=(3,)))
    code.compress(torch.ones(3), Origin(seed=1), b"")
    notes.take()

    code.check_state(rejects=True)

    [(kind, text)] = notes.take()
    assert kind == "note"
    assert text.startswith("Scheduled.schedule: this changes during the run")


PLUG_IN = """
import starling

class Clock:
    __slots__ = ("calls",)

class Reference(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=-f.rate / self.count(f) * f.gradient(x, next(iter(f.batches()))))

    def count(self, f):
        return f.round

class Slots(Reference):
    clock = Clock()

    def count(self, f):
        self.clock.calls = getattr(self.clock, "calls", 0) + 1
        return self.clock.calls

class Log(Slots):
    def count(self, f):
        super().count(f)
        return f.round

class Generator(Reference):
    def __init__(self):
        self.schedule = (number for number in range(1, 1000))

    def count(self, f):
        return next(self.schedule)
"""


def run_algorithms(folder, *names):
    (folder / "counting.py").write_text(PLUG_IN)
    keys = {"model": {"kind": "linear"}, "participation": {"kind": "uniform", "count": 1}}
    return call("run", "counting.py", *write_all(folder, {name.lower(): {**keys, "algorithm": {"name": name}} for name in names}))


def test_a_counter_in_a_slot_that_changes_results_is_rejected(folder):
    code, output = run_algorithms(folder, "Slots")

    assert code != 0
    assert "Slots.clock: training changes this state" in output


def test_state_that_cannot_be_tested_gets_a_note_and_the_check_does_not_advance_it(folder):
    code, output = run_algorithms(folder, "Reference", "Log", "Generator")

    assert code == 0, output
    assert "Slots.clock" not in output
    assert "Generator.schedule: this changes during the run" in output
    models = [starling.load(path.parent).parameters for path in folder.rglob("manifest.json")]
    assert len(models) == 3
    for model in models[1:]:
        np.testing.assert_equal(model, models[0])


def test_a_stored_run_with_a_counter_in_a_slot_resumes_with_a_note(tmp_path):
    run = shutil.copytree(ROOT / "python" / "tests" / "stored" / "dadfd328" / "slots", tmp_path / "slots")

    code, output = call("resume", run / "inputs" / "counting.py", run, "--rounds", 4)

    assert code == 0, output
    assert "Slots.clock: this changes during the run" in output
    assert starling.load(run)["round"][-1] == 4
