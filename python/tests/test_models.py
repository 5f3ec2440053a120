"""Models in Python: any module of PyTorch under every algorithm of the engine."""

import importlib
import os
import shlex
import subprocess
import sys
import time
from pathlib import Path

import numpy as np
import pytest

import starling as package

NET = '''
from torch import nn

class Net(nn.Sequential):
    """A small network."""

    def __init__(self, classes, width: int = 8):
        super().__init__(
            nn.Conv2d(1, width, 3, padding=1), nn.GroupNorm(4, width), nn.ReLU(), nn.MaxPool2d(2),
            nn.Flatten(), nn.Dropout(0.1), nn.Linear(16 * width, classes))
'''

# Two samples are what a module is tried with before the first round.
LATE = '''
from torch import nn

class Late(nn.Module):
    def forward(self, x):
        if len(x) > 2: raise ValueError("too late")
        return x

class Gone(nn.Module):
    def forward(self, x):
        return x if len(x) <= 2 else __import__("os")._exit(7)
'''


def write(folder, text, name="net"):
    (folder / f"{name}.py").write_text(text)
    sys.modules.pop(name, None)
    importlib.invalidate_caches()
    return importlib.import_module(name)


def test_a_module_is_trained_and_its_results_are_arrays(folder):
    net = write(folder, NET)
    run = package.run("digits.yaml", rounds=10, model={"kind": net.Net, "width": 16})
    assert run["test_accuracy"][-1] > 0.7
    assert run.parameters["0.weight"].shape == (16, 1, 3, 3)
    assert package.load(run.path).hash == run.hash
    assert [file.name for file in (run.path / "inputs").iterdir()] == ["net.py"]


def test_threads_and_repetition_change_no_bit(folder, starling):
    net = write(folder, NET)
    one, three = (package.run("digits.yaml", parallelism=n, model={"kind": net.Net}) for n in (1, 3))
    assert one.hash == three.hash
    assert "identical" in starling("verify", "net.py", one.path)[1]


def test_chance_without_a_module_of_dropout_repeats_too(folder):
    noise = "class Noise(nn.Module):\n    def forward(self, x): return nn.functional.dropout(x, 0.2)\n"
    net = write(folder, NET.replace("nn.Dropout(0.1)", "Noise()") + noise)
    one, two = (package.run("digits.yaml", parallelism=n, model={"kind": net.Net}) for n in (1, 2))
    assert one.hash == two.hash
    assert list(one["test_loss"]) == list(two["test_loss"])


TWO = """
from torch import nn

class Net(nn.Sequential):
    def __init__(self, width: int = 24):
        super().__init__(nn.Linear(64, width), nn.ReLU(), nn.Linear(width, 10))

    def forward(self, x):
        z = self[1](self[0](x.flatten(1)))
        return self[2](z), z
"""


def test_layers_and_moved_inputs_are_those_of_the_built_in_model(folder, starling):
    write(folder, TWO)
    np.savez("start.npz", params=np.random.default_rng(1).normal(0, 0.2, 65 * 24 + 250).astype("f"))
    moved = "0.1, adversarial: { norm: l2, radius: 0.5, steps: 1 } }"
    changes = {"plain": ("", ""), "moon": ("fedavg", "moon"), "ntd": ("fedavg", "fedntd"), "moved": ("0.1 }", moved)}
    for name, change in changes.items():
        for own, model in enumerate(["mlp, hidden: [24]", "Net"]):
            text = (folder / "digits.yaml").read_text().replace(*change).replace("Net", model + ", init: { path: start.npz }")
            (folder / f"arm-{name}{own}.yaml").write_text(text)
    code, text = starling("run", "net.py", *folder.glob("arm-*"), "--quiet")
    assert code == 0, text
    losses = np.array([[package.load(next(folder.glob(f"runs/arm-{name}{own}/*")))["train_loss"][-1] for name in changes] for own in (0, 1)])
    assert np.allclose(*losses, rtol=1e-4)
    assert np.abs(losses[1, 1:] - losses[1, 0]).min() > 1e-3


def test_modules_of_two_sizes_share_the_processes_of_a_study(folder, starling):
    write(folder, TWO)
    (folder / "wide.yaml").write_text((folder / "digits.yaml").read_text().replace("Net", "Net, width: 40"))
    code, text = starling("run", "net.py", "digits.yaml", "wide.yaml", "--seeds", 3, "--out", "study")
    assert code == 0, text
    code, text = starling("verify", "net.py", "study")
    assert code == 0, text


def test_a_killed_run_is_taken_up(folder, starling):
    net = write(folder, NET)
    whole = package.run("digits.yaml", rounds=20, model={"kind": net.Net})
    line = shlex.split(os.environ["STARLING"]) + ["run", "net.py", "digits.yaml", "--set", "rounds=20", "--out", "killed"]
    line += ["--set", "output.checkpoint_seconds=0.01", "--quiet"]
    process = subprocess.Popen(line, env={**os.environ, "STARLING_PYTHON": sys.executable})
    while not [file for file in folder.glob("killed/*/*/metrics.csv") if file.read_text().count("\n") > 4]:
        assert process.poll() is None, "The run ended before it could be killed."
        time.sleep(0.01)
    workers = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
    process.kill()
    process.wait()
    for _ in range(1000):       # they end with their input
        if not any(Path("/proc", worker).exists() for worker in workers):
            break
        time.sleep(0.01)
    assert workers and not any(Path("/proc", worker).exists() for worker in workers)
    directory = next(folder.glob("killed/*/*"))
    code, text = starling("resume", "net.py", directory)
    assert code == 0, text
    assert package.load(directory).hash == whole.hash


def test_nodes_without_a_server_train_it_too(folder):
    net = write(folder, NET)
    run = package.run(
        "digits.yaml", model={"kind": net.Net}, algorithm={"name": "dfedsam"}, topology={"kind": "ring"}, participation={"kind": "full"})
    assert run["test_accuracy"][-1] > 0.3


def test_a_loss_of_its_own_trains_and_is_measured(folder):
    smooth = NET + '''
    def loss(self, output, labels):
        return nn.functional.cross_entropy(output, labels.long(), reduction="sum", label_smoothing=0.5)
'''
    plain, own = (package.run("digits.yaml", model={"kind": write(folder, text, name).Net}) for text, name in ((NET, "a"), (smooth, "b")))
    assert own["test_loss"][-1] > plain["test_loss"][-1] + 0.2
    assert not np.array_equal(plain["test_accuracy"], own["test_accuracy"])


@pytest.mark.parametrize(
    ("change", "code", "message"),
    [
        (("nn.ReLU()", "nn.Relu()"), 2, "net.py:20: AttributeError"),
        (("super()", "super("), 2, "SyntaxError"),
        (("nn.GroupNorm(4, width)", "nn.BatchNorm2d(width)"), 2, "training changes the buffer 1.running_mean, but buffers are not aggregated"),
        (("classes))", "classes + 1))"), 2, "returned shape (2, 11) for a batch of two samples; expected (2, 10)"),
        (("width: int = 8", "width=None"), 2, "cannot infer the type of width"),
        (("import nn", "import nn\nimport nowhere"), 2, "No module named 'nowhere'"),
        (("nn.Flatten()", "nn.Flatten(), Late()"), 1, "net.py:6: ValueError: too late\n    if len(x) > 2: raise ValueError"),
        (("nn.Flatten()", "nn.Flatten(), Gone()"), 1, "ended within a call, with exit code 7"),
    ],
)
def test_what_is_wrong_with_a_file_is_said_with_its_line(folder, starling, change, code, message):
    (folder / "net.py").write_text(LATE + NET.replace(*change))
    found, output = starling("run", "net.py", "digits.yaml")
    assert (found, message in output) == (code, True), output
    assert "Internal error" not in output


def test_a_python_without_memfd_create_trains(folder, starling):
    (folder / "net.py").write_text('import os\nvars(os).pop("memfd_create", None)\n' + NET)
    code, output = starling("run", "net.py", "digits.yaml")
    assert code == 0 and "final hash:" in output, output


@pytest.mark.parametrize("init", ["", ", init: { path: start.npz }"])
def test_shared_memory_that_cannot_be_created_is_reported(folder, starling, init):
    (folder / "net.py").write_text("import resource\nresource.setrlimit(resource.RLIMIT_FSIZE, (100, 100))\n" + TWO)
    np.savez("start.npz", params=np.zeros(65 * 24 + 250, "f"))
    code, output = starling("run", "net.py", "digits.yaml", "--set", f"model={{ kind: Net{init} }}")
    assert code in (1, 2) and "cannot create shared memory: File too large" in output, output
    assert "Internal error" not in output


def test_workers_use_deterministic_algorithms_and_collect_garbage(folder, starling):
    (folder / "net.py").write_text("import gc, torch\nassert torch.are_deterministic_algorithms_enabled() and gc.isenabled()\n" + NET)
    code, output = starling("plan", "net.py", "digits.yaml")
    assert code == 0, output


def test_an_infinite_loss_is_a_divergence(folder, starling):
    (folder / "net.py").write_text(NET)
    code, output = starling("run", "net.py", "digits.yaml", "--set", "local.learning_rate=1e30")
    assert code == 3, output


def test_classes_of_two_files_or_of_none_are_refused(folder):
    one, other = write(folder, NET, "one").Net, write(folder, NET, "other").Net
    with pytest.raises(ValueError, match="must be defined in one file"):
        package.run("digits.yaml", model={"kind": one}, algorithm={"name": other})
    scope = {"__name__": "notebook"}
    exec(NET, scope)
    with pytest.raises(ValueError, match="%%writefile"):
        package.run("digits.yaml", model={"kind": scope["Net"]})


def test_a_script_that_runs_itself_again_is_told_of_the_guard(folder):
    (folder / "script.py").write_text(NET + '\nimport starling\nprint(starling.run("digits.yaml", model={"kind": Net})["round"][-1])\n')
    line = [sys.executable, "script.py"]
    environment = {**os.environ, "PYTHONPATH": os.path.dirname(os.path.dirname(package.__file__))}
    done = subprocess.run(line, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=100)
    assert done.returncode == 1 and 'if __name__ == "__main__":' in done.stdout, done.stdout


def test_a_python_without_pytorch_is_told_what_to_install(folder, starling, monkeypatch):
    (folder / "net.py").write_text(NET)
    (folder / "hidden").mkdir()
    (folder / "hidden" / "torch.py").write_text("raise ModuleNotFoundError(\"No module named 'torch'\")")
    monkeypatch.setenv("PYTHONPATH", str(folder / "hidden"))
    code, output = starling("run", "net.py", "digits.yaml")
    assert code == 2 and "pip install numpy torch" in output, output
