"""Reading torchvision's usual pipelines by batch must give exactly torchvision's samples."""

import functools
import io
from types import SimpleNamespace
from unittest.mock import Mock

import numpy as np
import pytest
import torch
from conftest import import_tool
from sample_checks import describe_reading, describe_value, open_data, read_plainly
from torch.utils.data import Subset

from starling._common import seeds
from starling._data import samples, vision_batches
from starling._data.read_ahead import ReadAhead
from starling._data.references import Reference
from starling._protocol import notes
from starling._worker.native_task import NativeTask

datasets = import_tool("torchvision.datasets")
T = import_tool("torchvision.transforms")
Image = import_tool("PIL.Image")

BATCH = [Reference(0, 7 * i % 20, (i << 41) + i) for i in range(40)]


class Cifar(datasets.CIFAR10):
    def __init__(self, *steps):
        self.data = np.random.default_rng(0).integers(256, size=(150, 3, 8, 10), dtype=np.uint8).transpose(0, 2, 3, 1)
        self.targets = list(range(10)) * 15
        self.transform = T.Compose(list(steps))
        self.target_transform = None


class Mnist(datasets.FashionMNIST):
    def __init__(self, *steps):
        Cifar.__init__(self, *steps)
        self.data = torch.tensor(self.data[..., 0])
        self.targets = torch.tensor(self.targets)


def create_augmented():
    return Cifar(T.RandomCrop(8, 2, fill=(1, 2, 3)), T.RandomHorizontalFlip(), T.ToTensor(), T.Normalize((0.49, 0.48, 0.45), (0.2, 0.3, 0.7)))


def compare_readings(data, *given, batch=BATCH):
    """Asserts that the samples are torchvision's, and returns whether they were read without PIL."""
    expected = describe_reading(read_plainly(batch, *given))
    seeds.seed_all(1)
    assert describe_reading(data.samples(batch)) == expected
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Image, "frombuffer", Mock(wraps=Image.frombuffer))
        data.samples(batch)
        return not Image.frombuffer.called


PIPELINES = {
    "plain": [T.ToTensor()],
    "normalised": [T.ToTensor(), T.Normalize((0.1307,), (0.3081,), inplace=True)],
    "crop, flip": [T.RandomCrop(8, 4, fill=128), T.RandomHorizontalFlip(), T.ToTensor(), T.Normalize(0.4, 0.3)],
    "flip, crop": [T.RandomHorizontalFlip(0.3), T.RandomCrop((7, 9), (1, 2, 3, 0)), T.ToTensor()],
    "one position": [T.RandomCrop((12, 12), (1, 2)), T.RandomHorizontalFlip(), T.ToTensor()],
    "one row": [T.RandomCrop(8), T.ToTensor(), T.Normalize(torch.tensor([0.1]), np.array([0.7]))],
}


@pytest.mark.parametrize("kind", [Cifar, Mnist])
@pytest.mark.parametrize("name", PIPELINES)
def test_a_usual_pipeline_is_read_by_batch(kind, name):
    dataset = kind(*PIPELINES[name])
    assert compare_readings(open_data(dataset), dataset)


@pytest.mark.parametrize("convert", [list, np.array, torch.tensor])
def test_subsets_keep_their_rows_and_label_types(convert):
    whole = create_augmented()
    whole.targets = convert(whole.targets)
    dataset = Subset(Subset(whole, range(149, 0, -2)), convert(range(-5, 55, 3)))
    assert compare_readings(open_data(dataset), dataset)


def test_a_batch_may_span_datasets():
    both = create_augmented(), Mnist()
    both[1].transform = T.ToTensor()
    batch = [Reference(i // 3 % 2, i, i) for i in range(10)]
    data = open_data(*both)
    assert compare_readings(data, *both, batch=batch)
    assert data.read_by_batch == {0, 1}
    assert data.try_read_images(batch) is None


def test_a_change_to_one_sample_affects_nothing_else():
    dataset = create_augmented()
    data = open_data(dataset)
    (first, _), (second, _) = data.samples(BATCH[:2])
    product = second * torch.ones(1, requires_grad=True)
    first.zero_()
    product.sum().backward()
    assert compare_readings(data, create_augmented())


def test_changes_during_the_run_reach_the_next_batch():
    dataset = create_augmented()
    data = open_data(dataset)
    data.samples(BATCH)
    dataset.transform.transforms[1].p = 0.9
    dataset.data[7, 4, 4] += 1
    dataset.targets[7] = 0
    assert compare_readings(data, dataset)
    dataset.transform = T.Compose([T.RandomVerticalFlip(), T.ToTensor()])
    assert not compare_readings(data, dataset)
    dataset.transform = T.ToTensor()
    assert compare_readings(data, dataset)


def wrap_function(patch, holder, name):
    function = getattr(holder, name)
    patch.setattr(holder, name, functools.wraps(function)(lambda *arguments: function(*arguments)))


def make_subclass(value, **members):
    value.__class__ = type(type(value).__name__, (type(value),), {"__module__": type(value).__module__, **members})


CHANGES = {
    "dataset subclass": lambda s: make_subclass(s.whole, __getitem__=lambda self, row: Cifar.__getitem__(self, row + 1)),
    "property": lambda s: make_subclass(s.whole, targets=property(lambda self: [1] * 150)),
    "attribute lookup": lambda s: make_subclass(s.whole, __getattribute__=lambda *arguments: object.__getattribute__(*arguments)),
    "subset subclass": lambda s: make_subclass(s.subset),
    "transform subclass": lambda s: make_subclass(s.crop),
    "compose subclass": lambda s: make_subclass(s.whole.transform),
    "target transform": lambda s: setattr(s.whole, "target_transform", float),
    "target mapping": lambda s: setattr(s.whole, "targets", dict(enumerate(s.whole.targets))),
    "array subclass": lambda s: setattr(s.whole, "data", s.whole.data.view(np.memmap)),
    "reflection": lambda s: setattr(s.crop, "padding_mode", "reflect"),
    "padding if needed": lambda s: setattr(s.crop, "pad_if_needed", True),
    "further transform": lambda s: s.whole.transform.transforms.insert(3, T.RandomErasing()),
    "hook": lambda s: s.crop.register_forward_hook(lambda *_: None),
    "pre-hook": lambda s: s.crop.register_forward_pre_hook(lambda *_: None),
    "global hook": lambda s: s.on_exit(torch.nn.modules.module.register_module_forward_hook(lambda *_: None).remove),
    "float64": lambda s: (s.on_exit(lambda: torch.set_default_dtype(torch.float32)), torch.set_default_dtype(torch.float64)),
    "patched object": lambda s: wrap_function(s.patch, s.crop, "get_params"),
    "patched transform": lambda s: wrap_function(s.patch, T.RandomCrop, "forward"),
    "patched function": lambda s: wrap_function(s.patch, T.functional, "hflip"),
    "patched dataset": lambda s: wrap_function(s.patch, datasets.CIFAR10, "__getitem__"),
    "patched subset": lambda s: wrap_function(s.patch, Subset, "__getitem__"),
}


@pytest.mark.parametrize("name", CHANGES)
def test_anything_else_is_read_by_torchvision(name, monkeypatch, request):
    whole = create_augmented()
    subset = Subset(whole, range(20))
    data = open_data(subset)
    assert data.try_read_images(BATCH) is not None
    CHANGES[name](SimpleNamespace(whole=whole, subset=subset, crop=whole.transform.transforms[0], patch=monkeypatch, on_exit=request.addfinalizer))
    assert not compare_readings(data, subset, batch=BATCH[:8])


@pytest.mark.parametrize("change", [lambda image: image + 1e-7, lambda image: image + 0 * torch.rand(1)], ids=["values", "draws"])
def test_a_torchvision_that_computes_differently_is_detected(monkeypatch, change):
    normalize = T.functional.F_t.normalize
    monkeypatch.setattr(T.functional.F_t, "normalize", lambda *arguments, **keywords: change(normalize(*arguments, **keywords)))
    dataset = create_augmented()
    assert not compare_readings(open_data(dataset), dataset)


def test_a_tensor_subclass_is_read_by_torchvision():
    dataset = Mnist(T.ToTensor())
    dataset.data = torch.nn.Parameter(dataset.data, requires_grad=False)
    assert not compare_readings(open_data(dataset), dataset)


def test_only_a_limited_number_of_pipelines_is_compared(monkeypatch):
    monkeypatch.setattr(vision_batches, "_MAX_PIPELINES", 1)
    dataset = create_augmented()
    data = open_data(dataset)
    data.samples(BATCH)
    dataset.transform = T.ToTensor()
    assert not compare_readings(data, dataset)


@pytest.mark.parametrize("index", [150, 1.5])
def test_an_error_names_its_sample(index):
    subset = Subset(create_augmented(), list(range(20)))
    data = open_data(subset)
    data.samples(BATCH)
    subset.indices[14] = index
    with pytest.raises(IndexError) as caught:
        data.samples(BATCH)
    assert "sample 14 of" in caught.value.starling_sample


def test_native_kernels_get_the_batch_only_if_all_labels_fit(monkeypatch):
    dataset = create_augmented()
    batch = [Reference(0, row, row) for row in range(10)]
    buffers = torch.tensor([[0, 0, row, 0, row] for row in range(10)]), torch.zeros(10, 3, 8, 8), torch.zeros(10, dtype=torch.int32)
    monkeypatch.setattr(NativeTask, "_network", SimpleNamespace(data=open_data(dataset), name="Given", read_ahead=ReadAhead()))
    task = NativeTask(SimpleNamespace(find_sample_buffers=lambda *_: buffers), None)

    assert task.read_samples(10, [3, 8, 8], classes=10)
    assert describe_value(list(zip(buffers[1], buffers[2].tolist()))) == describe_value(read_plainly(batch, dataset))
    assert not task.read_samples(10, [3, 8, 8], classes=9)
    notes.take()


def write_archive(dataset):
    file = io.BytesIO()
    samples.write(file, {"": (dataset, None)})
    return describe_reading([file.getvalue()])


@pytest.mark.parametrize("kind", [Cifar, Mnist])
@pytest.mark.parametrize(("name", "conversions"), [("plain", 64), ("normalised", 64), ("crop, flip", 150)])
def test_a_data_source_is_read_by_batch_unless_it_is_random(monkeypatch, kind, name, conversions):
    dataset = kind(*PIPELINES[name])
    seeds.seed_all(0)
    expected = write_archive(list(dataset))
    monkeypatch.setattr(Image, "frombuffer", Mock(wraps=Image.frombuffer))
    seeds.seed_all(0)
    assert write_archive(dataset) == expected
    assert Image.frombuffer.call_count == conversions


def test_a_data_source_keeps_its_iterator_and_its_errors():
    dataset = Cifar(T.ToTensor())
    dataset.targets[3] = [1, 2]
    with pytest.raises(TypeError, match="sample 3 must be a pair"):
        write_archive(dataset)
    dataset.targets[3] = 1
    make_subclass(dataset, __iter__=lambda self: iter([self[5]]))
    assert write_archive(dataset) == write_archive([dataset[5]])


def test_the_note_on_memory_names_the_built_in_source_and_the_cost_of_a_task(monkeypatch):
    monkeypatch.setattr(samples, "_LARGE", 0)
    given = {"": (Subset(Mnist(T.ToTensor()), range(9)), None)}
    [note] = samples.notes_on("Clothes", samples.write(io.BytesIO(), given), given)
    assert "data.source: fashion-mnist" in note and "every round slower" in note
