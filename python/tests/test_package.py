"""The package installs without an index, from a folder and from git, and finds its engine."""

import os
import re
import shutil
import subprocess
import sys
import tarfile
import zipfile
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
SOURCES = ["python", "src", "examples", "starling", "global.json", ".editorconfig", *(path.name for path in ROOT.glob("Directory.*"))]

# Runs the class from the README, and prints the engine that the package uses.
SCRIPT = """
import starling
from starling import engine
from mine import FedProx

if __name__ == "__main__":
    run = starling.run("digits.yaml", rounds=2, model={"kind": "linear"}, algorithm={"name": FedProx, "mu": 0.01})
    print(run["test_accuracy"][-1] > 0)
    print(*engine.command())
"""


@pytest.fixture
def checkout(folder):
    """A repository of its own with what the package is made of."""
    hidden = shutil.ignore_patterns("bin", "obj", "__pycache__", ".*_cache")
    for name in SOURCES:
        if (ROOT / name).is_dir():
            shutil.copytree(ROOT / name, folder / "checkout" / name, ignore=hidden)
        else:
            shutil.copy(ROOT / name, folder / "checkout" / name)
    for command in "init -q", "add -A", "-c user.name=a -c user.email=a commit -q -m all":
        subprocess.run(["git", *command.split()], cwd="checkout", check=True)
    return folder / "checkout"


@pytest.fixture(scope="session")
def cache(tmp_path_factory):
    """Where the package builds its engine. That takes a minute, so all tests of one `./starling test` share it."""
    return Path(os.environ.get("STARLING_TEST_CACHE") or tmp_path_factory.mktemp("cache"))


@pytest.mark.parametrize("source", ["{}/python", "git+file://{}#subdirectory=python"])
def test_the_package_installs_and_runs_the_example(folder, checkout, cache, source):
    subprocess.run([sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", "new"], check=True)
    python = str(folder / "new" / "bin" / "python")
    install = [python, "-m", "pip", "install", "-q", "--no-index", "--disable-pip-version-check", source.format(checkout)]
    done = subprocess.run(install, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300)
    assert done.returncode == 0, done.stdout
    (folder / "mine.py").write_text((ROOT / "README.md").read_text().split("```python\n")[1].split("```")[0])
    (folder / "script.py").write_text(SCRIPT)
    # No engine is named or on the PATH, so the package builds its own, as it does for its users.
    environment = {name: value for name, value in os.environ.items() if name not in ("STARLING", "STARLING_PYTHON")}
    # Precompiling is half of that build, and the tool that all other tests run has it.
    environment.update(PublishReadyToRun="false")
    environment.update(XDG_CACHE_HOME=str(cache), PATH=f"{folder}/new/bin:{Path(shutil.which('dotnet')).resolve().parent}:/usr/bin:/bin")
    _, net, _, commands, _ = (ROOT / "python" / "README.md").read_text().split("```")
    (folder / "first").mkdir()
    (folder / "first" / "net.py").write_text(net.removeprefix("python"))
    subprocess.run(["sh", "-ec", commands], cwd="first", env=environment, check=True, timeout=900)
    assert list(folder.glob("first/runs/*/*/model.npz"))
    done = subprocess.run([python, "script.py"], env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300)
    assert done.returncode == 0, done.stdout
    accuracy, engine = done.stdout.split()[-2:]
    assert accuracy == "True" and os.access(engine, os.X_OK)
    built = Path(engine).parent
    wanted = [str(path.relative_to(checkout)) for path in (checkout / "src").rglob("*") if path.is_file()]
    for project in (checkout / "src").glob("*/*.csproj"):       # what they take from elsewhere
        wanted += re.findall(r'\.\./\.\./([^;"]+)', project.read_text())
    assert built.is_relative_to(cache) and (built / ".starling" / "tool" / "starling.dll").is_file() and len(wanted) > 500
    assert [path for path in wanted if not list(built.glob(path))] == []


def test_an_editable_installation_uses_the_checkout(folder):
    subprocess.run([sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", "new"], check=True)
    python = str(folder / "new" / "bin" / "python")
    subprocess.run([python, "-m", "pip", "install", "-q", "--no-index", "--disable-pip-version-check", "-e", ROOT / "python"], check=True)
    found = subprocess.run([python, "-c", "import starling; print(starling.__file__)"], stdout=subprocess.PIPE, text=True, check=True)
    assert Path(found.stdout.strip()) == ROOT.resolve() / "python" / "starling" / "__init__.py"
    assert (folder / "new" / "bin" / "starling").is_file()


def test_the_source_distribution_builds_the_wheel_of_the_checkout(folder):
    def build(source, hook, into):
        (folder / into).mkdir()
        code = f"import wheel_of_checkout as backend; backend.{hook}({str(folder / into)!r})"
        subprocess.run([sys.executable, "-B", "-c", code], cwd=source / "build", check=True)
        return next((folder / into).iterdir())

    with tarfile.open(build(ROOT / "python", "build_sdist", "sdist")) as archive:
        archive.extractall("unpacked")
    wheels = build(ROOT / "python", "build_wheel", "direct"), build(next((folder / "unpacked").iterdir()), "build_wheel", "indirect")
    direct, indirect = ({entry.filename: entry.CRC for entry in zipfile.ZipFile(wheel).infolist()} for wheel in wheels)
    assert direct == indirect and "starling/engine_sources/starling" in direct
