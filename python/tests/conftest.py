import gc
import importlib.util
import json
import os
import re
import shlex
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from resident_engine import ResidentEngine

ROOT = Path(__file__).parents[2]
sys.path.insert(0, str(ROOT / "python"))
os.environ.setdefault("STARLING", str(ROOT / "starling"))

DIGITS = {
    "rounds": 4,
    "parallelism": 1,
    "data": {"source": "digits", "clients": 8, "partition": {"kind": "dirichlet", "alpha": 0.5}},
    "model": {"kind": "Net"},
    "local": {"epochs": 1, "batch_size": 16, "learning_rate": 0.1},
    "algorithm": {"name": "fedavg"},
    "participation": {"kind": "uniform", "count": 4},
}
# Options that keep a module in its workers.
IN_PYTHON = ["--set", "model.cpu_backend=python"]
# The PYTHONPATH of scripts that import the package.
SEARCH_PATH = f"{ROOT}/python:{ROOT}/tests/forking"
# With these variables, workers are the processes that the engine starts, and not forks of tests/forking. Signals and process trees need that.
ORDINARY_WORKERS = {"STARLING_PYTHON": sys.executable, "STARLING_TEST_FORKS": ""}
RESIDENT_ENGINE = ResidentEngine({**os.environ, "STARLING_PYTHON": sys.executable})


def pytest_configure(config):
    config.addinivalue_line("markers", "exhaustive: only `./starling test --exhaustive` runs it")


def pytest_collection_modifyitems(items):
    if os.environ.get("STARLING_TEST_SECOND_PASS") == "1":
        left_out = Path(__file__).with_name("current-pytorch-only.txt").read_text().splitlines()
        items[:] = [item for item in items if f"{item.path.name}::{item.originalname}" not in left_out]
    if os.environ.get("STARLING_TEST_FORM") == "short":
        kept = Path(__file__).with_name("oldest-pytorch.txt").read_text().splitlines()
        items[:] = [item for item in items if item.path.name in kept or f"{item.path.name}::{item.originalname}" in kept]
    if os.environ.get("STARLING_TEST_FORM") != "full":
        items[:] = [item for item in items if item.get_closest_marker("exhaustive") is None]
    # Otherwise every garbage collection scans all of PyTorch.
    gc.freeze()
    # tests/forking has raised the threshold for the imports, but some tests measure memory.
    gc.set_threshold(700)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    """A test that hangs, also in a fixture, fails with its name and its stack."""
    seconds = int(os.environ.get("STARLING_TEST_SECONDS") or 600)
    signal.signal(signal.SIGALRM, lambda *_: pytest.fail(f"{item.nodeid} has not ended after {seconds} seconds"))
    # The signal repeats, because the clean-up may hang too.
    signal.setitimer(signal.ITIMER_REAL, seconds, 30)
    yield
    signal.setitimer(signal.ITIMER_REAL, 0)


def import_tool(name):
    """Imports a package that tests/install.sh installs. Without it, the test is skipped, except in CI."""
    return importlib.import_module(name) if os.environ.get("STARLING_TEST_NO_SKIP") == "1" else pytest.importorskip(name)


def can_train_models_of(package):
    """Whether a library is installed. Its models are slow to train, so the pass with the oldest PyTorch leaves them out."""
    return os.environ.get("STARLING_TEST_SECOND_PASS") != "1" and importlib.util.find_spec(package) is not None


def read_page_files(page):
    """The blocks of a page in docs that begin with `# file: NAME`, by name."""
    return dict(re.findall(r"```\w+\n# file: (\S+)\n(.*?)```", (ROOT / "docs" / page).read_text(), re.DOTALL))


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """A folder of its own, where the test works and imports from."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(str(tmp_path))
    (tmp_path / "digits.yaml").write_text(
        "rounds: 4\nparallelism: 1\n"
        "data: { source: digits, clients: 8, partition: { kind: dirichlet, alpha: 0.5 } }\n"
        "model: { kind: Net }\n"
        "local: { epochs: 1, batch_size: 16, learning_rate: 0.1 }\n"
        "algorithm: { name: fedavg }\n"
        "participation: { kind: uniform, count: 4 }\n"
    )
    return tmp_path


def call(*arguments, cwd=None, python=sys.executable):
    """Runs a command line to its end: exit code, and what it wrote."""
    arguments = [str(argument) for argument in arguments]
    environment = {**os.environ, "STARLING_PYTHON": str(python)}
    if RESIDENT_ENGINE.accepts(arguments, environment):
        return RESIDENT_ENGINE.call(arguments, cwd)
    line = [*shlex.split(os.environ["STARLING"]), *arguments]
    done = subprocess.run(
        line, cwd=cwd, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300)
    return done.returncode, done.stdout


def write_all(folder, experiments):
    """Writes an experiment file for each name, with its keys in place of those of DIGITS. Returns the names of the files."""
    for name, keys in experiments.items():
        (folder / f"{name}.yaml").write_text(json.dumps({**DIGITS, **keys}))
    return [f"{name}.yaml" for name in experiments]


def run_all(folder, program, experiments):
    """Runs many experiments in one process, because starting a worker takes longer than a run. Each Run also has its `notes`."""
    import starling

    code, output = call("run", program, *write_all(folder, experiments), "--json", cwd=folder)
    assert code == 0, output
    events = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    started, finished = ([event for event in events if event["event"] == kind] for kind in ("started", "finished"))
    runs = {name: starling.load(end["directory"]) for name, end in zip(experiments, finished)}
    for run, start in zip(runs.values(), started):
        run.notes = "\n".join(start.get("notes", []))
    return runs


@pytest.fixture
def starling(folder):
    """Runs a command line in the test's folder."""
    return call


@pytest.fixture
def plug_in(folder, monkeypatch):
    """Loads a text as net.py in this process, as a worker does. Returns the Program."""
    from starling._plugin.plugin_loader import Program

    def load(text):
        monkeypatch.setattr(sys, "argv", ["start.py", "net.py"])
        monkeypatch.setattr(sys, "dont_write_bytecode", True)
        sys.modules.pop("net", None)
        (folder / "net.py").write_text(text)
        load.program = Program(folder / "net.py")
        load.program.load()
        return load.program

    yield load
    sys.modules.pop("net", None)


def probe(program, folder, loss="cross_entropy", outputs=10, **options):
    """What a worker finds out about the module Net for the digits."""
    from starling._worker.module_calls import ModuleCalls

    told = {"features": 64, "classes": 10, "image": [1, 8, 8]}
    model = {"kind": "Net", "options": options, "told": told, "loss": loss, "outputs": outputs, "buffers": "moving"}
    return ModuleCalls(program, None).probe(model, str(folder / "buffers.safetensors"))
