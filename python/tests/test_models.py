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
from conftest import DIGITS, IN_PYTHON, ORDINARY_WORKERS, SEARCH_PATH, call, probe, run_all, write_all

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

class Stop(nn.Module):
    def forward(self, x):
        if len(x) > 2: breakpoint()
        return x
'''


def write(folder, text, name="net"):
    (folder / f"{name}.py").write_text(text)
    sys.modules.pop(name, None)
    importlib.invalidate_caches()
    return importlib.import_module(name)


def test_a_module_is_trained_and_its_results_are_arrays(folder):
    checks = 'import gc, starling, torch\n'
    checks += 'assert not starling._launcher.engine.IS_WORKER or (torch.are_deterministic_algorithms_enabled() and gc.isenabled())\n'
    net = write(folder, checks + NET)
    run = package.run("digits.yaml", rounds=np.int64(10), model={"kind": net.Net, "width": 16})
    assert run["test_accuracy"][-1] > 0.7
    assert run.parameters["0.weight"].shape == (16, 1, 3, 3)
    assert package.load(run.path).hash == run.hash
    assert sorted(file.name for file in (run.path / "inputs").iterdir()) == ["net.py", "starling-graph.safetensors"]


VARIANTS = """
import random
import numpy as np

class Noisy(Net):
    def __init__(self, classes):
        super().__init__(classes)
        self[5] = Noise()

class Noise(nn.Module):
    def forward(self, x): return nn.functional.dropout(x, 0.2)

class Drawing(nn.Linear):
    def __init__(self):
        super().__init__(64, 10)
        self.scale = 1 + random.random()

    def forward(self, x): return super().forward(x.flatten(1) * (self.scale + random.random() + np.random.rand()))

class Smooth(Net):
    def loss(self, output, labels):
        return nn.functional.cross_entropy(output, labels.long(), reduction="sum", label_smoothing=0.5)
"""


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    folder = tmp_path_factory.mktemp("models")
    (folder / "net.py").write_text(NET + VARIANTS + TWO.replace("class Net", "class Two"))
    np.savez(folder / "start.npz", params=np.random.default_rng(1).normal(0, 0.2, 65 * 24 + 250).astype("f"))
    in_python = {"cpu_backend": "python"}
    experiments = {
        f"{kind}{n}".lower(): {"model": {"kind": kind, **in_python}, "parallelism": n} for kind in ("Net", "Noisy", "Drawing") for n in (1, 3)}
    experiments["long"] = {"rounds": 20, "model": {"kind": "Net", **in_python}}
    experiments["smooth"] = {"model": {"kind": "Smooth"}}
    experiments["nodes"] = {"algorithm": {"name": "dfedsam"}, "topology": {"kind": "ring"}, "participation": {"kind": "full"}}
    for name, keys in LAYERS.items():
        for own, model in enumerate([{"kind": "mlp", "hidden": [24]}, {"kind": "Two", **in_python}, {"kind": "Two", "cpu_backend": "native"}]):
            experiments[f"{name}{own}"] = {"model": {**model, "init": {"path": "start.npz"}}, **keys}
    return run_all(folder, "net.py", experiments)


def test_threads_and_repetition_change_no_bit(runs):
    assert runs["net1"].hash == runs["net3"].hash
    assert "identical" in call("verify", runs["net1"].path / "inputs" / "net.py", runs["net1"].path)[1]


@pytest.mark.parametrize("kind", ["noisy", "drawing"])
def test_random_numbers_without_a_module_of_dropout_repeat_too(runs, kind):
    one, three = runs[f"{kind}1"], runs[f"{kind}3"]
    assert one.hash == three.hash
    assert list(one["test_loss"]) == list(three["test_loss"])


TWO = """
from torch import nn

class Net(nn.Sequential):
    def __init__(self, width: int = 24):
        super().__init__(nn.Linear(64, width), nn.ReLU(), nn.Linear(width, 10))

    def forward(self, x):
        z = self[1](self[0](x.flatten(1)))
        return self[2](z), z
"""

LAYERS = {
    "plain": {}, "moon": {"algorithm": {"name": "moon"}}, "ntd": {"algorithm": {"name": "fedntd"}},
    "moved": {"local": {**DIGITS["local"], "adversarial": {"norm": "l2", "radius": 0.5, "steps": 1}}},
}


def test_layers_and_moved_inputs_are_those_of_the_built_in_model(runs):
    losses = np.array([[runs[f"{name}{own}"]["train_loss"][-1] for name in LAYERS] for own in (0, 1, 2)])
    assert np.allclose(losses[0], losses[1:], rtol=1e-4)
    assert np.abs(losses[1, 1:] - losses[1, 0]).min() > 1e-3


def test_modules_of_two_sizes_share_the_processes_of_a_study(folder, starling):
    write(folder, TWO)
    (folder / "wide.yaml").write_text((folder / "digits.yaml").read_text().replace("Net", "Net, width: 40"))
    code, text = starling("run", "net.py", "digits.yaml", "wide.yaml", *IN_PYTHON, "--seeds", 3, "--out", "study")
    assert code == 0, text
    code, text = starling("verify", "net.py", "study")
    assert code == 0, text


def test_a_killed_run_is_taken_up(folder, starling, runs):
    write(folder, NET)
    line = shlex.split(os.environ["STARLING"]) + ["run", "net.py", "digits.yaml", "--set", "rounds=20", "--out", "killed"]
    line += ["--set", "output.checkpoint_seconds=0.01", "--quiet", *IN_PYTHON]
    process = subprocess.Popen(line, env={**os.environ, **ORDINARY_WORKERS})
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
    assert package.load(directory).hash == runs["long"].hash


def test_nodes_without_a_server_train_it_too(runs):
    assert runs["nodes"]["test_accuracy"][-1] > 0.3


def test_a_loss_of_its_own_trains_and_is_measured(runs):
    plain, own = runs["net1"], runs["smooth"]
    assert own["test_loss"][-1] > plain["test_loss"][-1] + 0.2
    assert not np.array_equal(plain["test_accuracy"], own["test_accuracy"])


@pytest.mark.parametrize(
    ("change", "message"),
    [
        (("nn.ReLU()", "nn.Relu()"), "net.py:9: AttributeError"),
        (("super()", "super("), "SyntaxError"),
        (("classes))", "classes + 1))"), "returned shape (2, 11) for a batch of two samples; expected (2, 10)"),
        (("classes))", "classes).bfloat16())"), "6.weight is torch.bfloat16, but parameters must be float32; call .float() on the module, and"),
        (("classes))", "classes).requires_grad_(False))"), "freeze it with model.parts.frozen"),
        (("classes))", "classes, device='meta'))"), "6.weight is on the device meta; create the module on the CPU"),
        (("nn.ReLU()", "nn.Embedding(2, 2)"), "A plain module gets its inputs as float32; call .long() on them, or use a starling.Task"),
        (("import nn", "import nn\nimport nowhere"), "No module named 'nowhere'"),
        (("import nn", "import nn\nimport sys; sys.exit(0)"), "net.py:3: sys.exit(0) was called, but a plug-in must not exit"),
    ],
)
def test_what_is_wrong_with_a_file_is_said_with_its_line(folder, plug_in, change, message):
    with pytest.raises((Exception, SystemExit)) as failure:
        probe(plug_in(NET.replace(*change)), folder)
    assert message in plug_in.program.explain(failure.value)


def test_a_file_that_exits_while_it_is_imported_is_bad_input(folder, starling):
    (folder / "net.py").write_text(NET + "import argparse\np = argparse.ArgumentParser()\np.add_argument('data')\np.parse_args()\n")
    code, output = starling("run", "net.py", "digits.yaml")
    assert code == 2 and "net.py:14: sys.exit(2) was called" in output, output


def test_failures_in_a_round_are_said_with_their_lines(folder, starling):
    kinds = "Late", "Stop", "Gone"
    functions = "".join(f"def With{kind}(classes): return Net(classes).append({kind}())\n" for kind in kinds)
    (folder / "net.py").write_text(LATE + NET + functions)
    code, output = starling("run", "net.py", *write_all(folder, {kind.lower(): {"model": {"kind": f"With{kind}"}} for kind in kinds}))
    assert code == 1 and "Internal error" not in output, output
    assert "net.py:6: ValueError: too late\n    if len(x) > 2: raise ValueError" in output
    assert "net.py:15: RuntimeError: breakpoint() and input() need a terminal" in output
    assert "ended within a call, with exit code 7" in output


def test_an_argument_named_error_changes_no_bit(folder, runs):
    (folder / "net.py").write_text(NET + "\n\ndef huber(error, width):\n    return min(error, width)\n")
    code, output = call("run", "net.py", "digits.yaml", *IN_PYTHON)
    assert code == 0 and runs["net1"].hash in output, output


def test_a_wrapper_script_and_a_system_without_files_in_memory_change_no_bit(folder, runs, monkeypatch):
    (folder / "python").write_text(f'#!/bin/sh\necho activating\n"{sys.executable}" "$@"\nexit $?\n')
    (folder / "python").chmod(0o755)
    (folder / "temporary").mkdir()
    monkeypatch.setenv("TMPDIR", str(folder / "temporary"))
    monkeypatch.delenv("STARLING_TEST_FORKS", raising=False)
    # The first of the two workers has no os.memfd_create, as with conda. The second uses temporary files, as on macOS.
    (folder / "net.py").write_text(NET + """
import os, pathlib, starling._protocol.shared_memory
vars(os).pop("memfd_create", None)
if pathlib.Path("first").exists():
    starling._protocol.shared_memory._in_memory = lambda: print("temporary file")
pathlib.Path("first").touch()
""")
    code, output = call("run", "net.py", "digits.yaml", "--set", "parallelism=2", *IN_PYTHON, python=folder / "python")
    assert code == 0 and runs["net1"].hash in output and "activating" in output and "temporary file" in output, output
    assert list(folder.glob("temporary/starling-*")) == []


@pytest.mark.parametrize("init", ["", ", init: { path: start.npz }"])
def test_shared_memory_that_cannot_be_created_is_reported(folder, starling, init):
    # LLVM's OpenMP runtime writes 1,024 bytes to /dev/shm/__KMP_REGISTERED_LIB_<pid>_<uid>. A lower limit leaves that file empty,
    # and the next PyTorch process with the same ID then dies of SIGBUS.
    (folder / "net.py").write_text("import resource\nresource.setrlimit(resource.RLIMIT_FSIZE, (1024, 1024))\n" + TWO)
    np.savez("start.npz", params=np.zeros(65 * 24 + 250, "f"))
    code, output = starling("run", "net.py", "digits.yaml", "--set", f"model={{ kind: Net{init} }}", *IN_PYTHON)
    assert code in (1, 2) and "cannot create shared memory: File too large" in output, output
    assert "Internal error" not in output


@pytest.mark.parametrize("backend", ["native", "python"])
def test_an_infinite_loss_is_a_divergence(folder, starling, backend):
    (folder / "net.py").write_text(NET)
    code, output = starling("run", "net.py", "digits.yaml", "--set", "local.learning_rate=1e30", "--set", f"model.cpu_backend={backend}")
    assert code == 3, output


def test_classes_of_one_name_or_of_no_file_are_refused(folder, monkeypatch):
    one, other = write(folder, NET, "one").Net, write(folder, NET, "other").Net
    with pytest.raises(ValueError, match="are named Net; rename one"):
        package.run("digits.yaml", model={"kind": one}, algorithm={"name": other})
    scope = {"__name__": "notebook"}
    exec(NET, scope)
    monkeypatch.setitem(sys.modules, "cloudpickle", None)
    with pytest.raises(ValueError, match="%%writefile"):
        package.run("digits.yaml", model={"kind": scope["Net"]})


def test_a_script_that_runs_itself_again_is_told_of_the_guard(folder):
    (folder / "script.py").write_text(NET + '\nimport starling\nprint(starling.run("digits.yaml", model={"kind": Net})["round"][-1])\n')
    line = [sys.executable, "script.py"]
    environment = {**os.environ, "PYTHONPATH": SEARCH_PATH}
    done = subprocess.run(line, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=100)
    assert done.returncode == 1 and 'if __name__ == "__main__":' in done.stdout, done.stdout


@pytest.mark.parametrize(("module", "name"), [("numpy", "NumPy"), ("torch", "PyTorch")])
def test_a_python_without_a_package_is_told_what_to_install(folder, starling, monkeypatch, module, name):
    (folder / "net.py").write_text(NET)
    (folder / "hidden").mkdir()
    (folder / "hidden" / f"{module}.py").write_text(f"raise ModuleNotFoundError(\"No module named '{module}'\")")
    monkeypatch.setenv("PYTHONPATH", str(folder / "hidden"))
    code, output = starling("run", "net.py", "digits.yaml")
    assert code == 2 and "Traceback" not in output, output
    assert all(part in output for part in (sys.executable, f"cannot import {name}", "pip install numpy torch", "STARLING_PYTHON")), output
