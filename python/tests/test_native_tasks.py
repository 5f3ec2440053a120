"""A task without its own loss, loop or batching trains on the native kernels, and Python only reads its samples."""

import importlib
import shutil

import pytest
import torch
from conftest import call, run_all, write_all
from test_served_code import Server
from torch.nn import functional as F

from starling._common import tensors

TASKS = """
import starling
import torch
from torch import nn

def points(count, seed):
    x = torch.randn(count, 2, 5, 4, generator=torch.Generator().manual_seed(seed))
    return list(zip(x, x[:, 0, :3, 0].argmax(1).tolist()))

class Points(starling.Task):
    def model(self):
        return nn.Sequential(nn.Conv2d(2, 5, 3, bias=False), nn.BatchNorm2d(5), nn.Tanh(), nn.Flatten(), nn.Linear(30, 3))

    def data(self, train):
        return points(40 if train else 30, int(train))

class Tensors(Points):
    def data(self, train):
        return torch.utils.data.TensorDataset(*torch.utils.data.default_collate(super().data(train)))

class Noisy(torch.utils.data.Dataset):
    def __init__(self, samples):
        self.samples = samples

    def __len__(self):
        return len(self.samples)

    def __getitem__(self, row):
        x, label = self.samples[row]
        return x + torch.randn(x.shape) / 10, label

class Augmented(Points):
    def data(self, train):
        return Noisy(super().data(train))

class Smoothed(Points):
    def loss(self, model, batch):
        return nn.functional.cross_entropy(model(batch[0]), batch[1], label_smoothing=0.1)

class Frozen(Points):
    def model(self):
        return nn.Sequential(nn.Flatten(), nn.Linear(40, 5).requires_grad_(False), nn.Linear(5, 3))

class Ragged(Points):
    def model(self):
        return nn.Sequential(nn.Conv2d(2, 3, 3), nn.AdaptiveAvgPool2d(1), nn.Flatten())

    def data(self, train):
        samples = super().data(train)
        samples[17] = torch.zeros(2, 6, 4), 0
        return samples
"""


def experiment(task, algorithm="fedavg", rounds=2, model=None, **keys):
    return {
        "rounds": rounds,
        "data": {"source": task, "clients": 2, "partition": {"kind": "contiguous"}},
        "model": {"kind": task, **(model or {})},
        "local": {"steps": 2, "batch_size": "full", "learning_rate": 0.1},
        "algorithm": {"name": algorithm},
        "participation": {"kind": "full"},
        **keys,
    }


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    folder = tmp_path_factory.mktemp("native_tasks")
    (folder / "native_tasks.py").write_text(TASKS)
    batches = {"steps": 3, "batch_size": 4, "learning_rate": 0.1}
    epochs = {"epochs": 2, "batch_size": 6, "learning_rate": 0.1}
    return folder, run_all(folder, "native_tasks.py", {
        "points": experiment("Points"),
        "tensors": experiment("Tensors"),
        "one_worker": experiment("Augmented", "fedsam", local=batches),
        "two_workers": experiment("Augmented", "fedsam", local=batches, parallelism=2),
        "shorter": experiment("Augmented", "fedsam", rounds=1, local=batches),
        "epochs": experiment("Augmented", local=epochs),
        "epochs_in_python": experiment("Augmented", local=epochs, model={"cpu_backend": "python"}),
        "smoothed": experiment("Smoothed"),
        "frozen": experiment("Frozen"),
    })


def test_a_native_task_trains_and_is_evaluated_as_in_a_plain_loop(runs, monkeypatch):
    folder, run = runs[0], runs[1]["points"]
    monkeypatch.syspath_prepend(str(folder))
    task = importlib.import_module("native_tasks").Points()
    x, y = torch.utils.data.default_collate(task.data(True))
    model = task.model()
    state = tensors.read(run.path / "inputs" / "starling-graph.safetensors")
    for _ in range(2):
        ends = []
        for rows in slice(20), slice(20, 40):
            model.load_state_dict(state)
            optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
            for _ in range(2):
                optimizer.zero_grad()
                F.cross_entropy(model(x[rows]), y[rows]).backward()
                optimizer.step()
            ends.append({name: value.clone() for name, value in model.state_dict().items()})
        state = {name: (ends[0][name] + ends[1][name]) / 2 for name in state}
    model.load_state_dict(state)
    x, y = torch.utils.data.default_collate(task.data(False))
    scores = model.eval()(x)

    assert "Points runs on Starling's native kernels" in run.notes
    torch.testing.assert_close(run.model().state_dict(), model.state_dict(), atol=1e-5, rtol=0)
    assert run.metrics["test_loss"][-1] == pytest.approx(F.cross_entropy(scores, y).item(), abs=1e-5)
    assert run.metrics["test_accuracy"][-1] == pytest.approx((scores.argmax(1) == y).float().mean().item(), abs=1e-6)
    assert "torch" in run.manifest["kernel_signature"]


def test_a_tensor_dataset_gives_the_result_of_a_list_of_its_samples(runs):
    tensors_run, points_run = runs[1]["tensors"], runs[1]["points"]

    assert "Tensors runs on Starling's native kernels" in tensors_run.notes
    torch.testing.assert_close(tensors_run.state_dict(), points_run.state_dict(), rtol=0, atol=0)


def test_batches_that_are_read_together_are_those_of_single_steps(runs):
    native, in_python = runs[1]["epochs"], runs[1]["epochs_in_python"]

    assert [(run.path / "inputs" / "starling-graph.safetensors").exists() for run in (native, in_python)] == [True, False]
    torch.testing.assert_close(native.state_dict(), in_python.state_dict(), rtol=1e-4, atol=1e-5)


def test_random_transforms_give_one_hash_with_two_workers_and_after_resume(runs):
    folder, runs = runs

    code, output = call("resume", "native_tasks.py", runs["shorter"].path, "--rounds", 2, cwd=folder)

    assert code == 0, output
    assert runs["one_worker"].hash == runs["two_workers"].hash
    assert runs["one_worker"].hash in output
    assert "Augmented runs on Starling's native kernels" in output


def test_a_server_with_the_plug_in_gives_the_local_hash(runs, folder):
    for name in "native_tasks.py", "one_worker.yaml":
        shutil.copy(runs[0] / name, folder)
    server = Server()
    server.start("native_tasks.py")
    try:
        status = server.finish(server.submit("native_tasks.py", "one_worker.yaml"))
    finally:
        server.stop()

    assert status["final_hash"] == runs[1]["one_worker"].hash


def test_a_task_with_its_own_loss_or_frozen_parameters_stays_in_python(runs):
    assert "Smoothed runs in Python, because it defines loss." in runs[1]["smoothed"].notes
    assert "Frozen runs in Python, because it has frozen parameters." in runs[1]["frozen"].notes


def test_a_sample_of_another_shape_is_an_error_if_native_kernels_are_demanded(runs):
    folder = runs[0]
    ragged = experiment("Ragged", model={"cpu_backend": "native"})

    code, output = call("run", "native_tasks.py", *write_all(folder, {"ragged": ragged}), cwd=folder)

    assert code == 2
    assert "sample 17 has the shape (2, 6, 4), and not (2, 5, 4); remove this key" in output
