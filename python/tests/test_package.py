"""The platform wheel runs without .NET. The package also installs without an SDK, from a folder, from git and from an sdist."""

import fcntl
import importlib.metadata
import importlib.util
import os
import re
import shutil
import signal
import subprocess
import sys
import sysconfig
import tarfile
import zipfile
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
SOURCES = ["python", "src", "examples", "starling", "LICENSE", "global.json", ".editorconfig", *(path.name for path in ROOT.glob("Directory.*"))]
PIP = "-m", "pip", "--disable-pip-version-check", "--no-cache-dir"
QUICKSTART = ROOT / "examples" / "quickstart.yaml"
HASH = re.search(r"final hash: +(\w{64})", (ROOT / "README.md").read_text())[1]
VERSION = re.search(r"<Version>(.*)</Version>", (ROOT / "Directory.Build.props").read_text())[1]
FIND_ENGINE = "from starling._launcher import engine; print(*engine.command())"

# Runs the class from the README, and prints the engine that the package uses.
SCRIPT = """
import starling
from starling._launcher import engine
from mine import FedProx

if __name__ == "__main__":
    run = starling.run("digits.yaml", rounds=2, model={"kind": "linear"}, algorithm={"name": FedProx, "mu": 0.01})
    print(run["test_accuracy"][-1] > 0)
    print(*engine.command())
"""


def run(*line, code=0, **options):
    """Runs a command to its end, checks its exit code and returns its output."""
    done = subprocess.run(line, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900, **options)
    assert done.returncode == code, done.stdout
    return done.stdout


class User:
    """A new virtual environment and home directory, with the system's programs on the PATH except for dotnet."""

    def __init__(self, home):
        self.home = home
        run(sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", home / "venv")
        (home / "bin").mkdir()
        for program in Path("/usr/bin").iterdir():
            if program.name not in ("dotnet", "starling"):
                (home / "bin" / program.name).symlink_to(program)
        self.environment = {"HOME": str(home), "PATH": f"{home}/venv/bin:{home}/bin", "OMP_NUM_THREADS": "1"}

    def run(self, *line, code=0, cwd=None, **variables):
        return run(*line, code=code, cwd=cwd, env={**self.environment, **variables})

    def install(self, *arguments, **options):
        return self.run("python", *PIP, "install", "--no-index", *arguments, **options)

    @property
    def package(self):
        return next(self.home.glob("venv/lib/*/site-packages/starling"))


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
def wheel(tmp_path_factory):
    """The platform wheel. It is built once for all Pythons of one `./starling test`, from what ./starling has compiled."""
    cache = Path(os.environ.get("STARLING_TEST_CACHE") or tmp_path_factory.mktemp("cache"))
    cache.mkdir(exist_ok=True)
    with open(cache / "wheel.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not list(cache.glob("*.whl")):
            output = run(sys.executable, *PIP, "wheel", "-v", "--no-deps", "--no-index", "-w", cache, ROOT / "python")
            assert not list(cache.glob("*-any.whl")), output
    return next(cache.glob("*.whl"))


@pytest.fixture(scope="module")
def user(wheel, tmp_path_factory):
    """A user without .NET who has installed the wheel. No test may write to the installation, which could be read-only."""
    def files():
        return {path: path.stat().st_mtime_ns for path in user.package.rglob("*")}

    user = User(tmp_path_factory.mktemp("user"))
    user.install(wheel)
    installed = files()
    yield user
    assert files() == installed
    shutil.rmtree(user.home)


def test_the_wheel_is_for_this_platform(wheel):
    tag = f"py3-none-{sysconfig.get_platform().replace('-', '_')}"
    with zipfile.ZipFile(wheel) as archive:
        header = archive.read(f"starling_federated-{VERSION}.dist-info/WHEEL").decode()
        notices = archive.read("starling/engine_binary/THIRD-PARTY-NOTICES.txt").decode()
    assert wheel.name.endswith(f"-{tag}.whl") and f"Root-Is-Purelib: false\nTag: {tag}\n" in header
    for name in "TorchSharp", "Microsoft.NETCore.App.Runtime", "Microsoft.Orleans.Core", "libgomp", "Intel Simplified Software License":
        assert f"\n{name}" in notices


def test_the_metadata_has_the_extras_of_the_project(user):
    extras = (ROOT / "python" / "pyproject.toml").read_text().split("[project.optional-dependencies]")[1].split("\n\n")[0]
    wanted = [f"{requirement}; extra == '{name}'" for name, requirement in re.findall(r'(\w+) = \["(.*)"\]', extras)]
    distribution = importlib.metadata.Distribution.at(next(user.package.parent.glob("starling*.dist-info")))
    assert distribution.requires == ["numpy", *wanted]
    assert (distribution.version, distribution.metadata["License-Expression"]) == (VERSION, "MIT")
    assert distribution.metadata["Summary"].startswith("Simulates and runs")
    assert distribution.read_text("licenses/LICENSE") == (ROOT / "LICENSE").read_text()


def test_the_wheel_runs_the_quick_start(folder, user):
    assert HASH in user.run("starling", "run", QUICKSTART)
    # No engine is built. The start-up profile is written only on a machine with several cores.
    assert {path.name for path in user.home.glob(".cache/starling/*")} <= {"startup"}


def test_the_wheel_runs_the_examples_of_the_readmes(folder, user):
    _, net, _, commands, _ = (ROOT / "python" / "README.md").read_text().split("```")
    (folder / "first").mkdir()
    (folder / "first" / "net.py").write_text(net.removeprefix("python"))
    user.run("sh", "-ec", commands, cwd="first")
    assert list(folder.glob("first/runs/*/*/model.npz"))
    (folder / "mine.py").write_text((ROOT / "README.md").read_text().split("```python\n")[1].split("```")[0])
    (folder / "script.py").write_text(SCRIPT)
    assert user.run("python", "script.py").split()[-2:] == ["True", str(user.package / "engine_binary" / "starling")]


def test_the_wheel_runs_the_lora_example(folder, user):
    if importlib.util.find_spec("peft") is None:
        pytest.skip("this Python has no PEFT")
    shutil.copy(ROOT / "examples" / "tasks" / "lora.py", folder)
    user.run("python", "lora.py")
    assert list(folder.glob("runs/lora/*/adapter/adapter_model.safetensors"))


def test_the_wheel_trains_with_libtorch(folder, user):
    model = "model={ kind: resnet18-gn, cpu_backend: libtorch }"
    user.run("starling", "run", "digits.yaml", "--set", "rounds=1", "--set", model, "--set", "participation.count=1")
    assert "TorchSharp" in next(folder.glob("runs/*/*/manifest.json")).read_text()


def test_the_wheel_serves_with_its_own_runtime(folder, user):
    line = ["starling", "serve", "--data", "served", "--urls", "http://127.0.0.1:0,http://127.0.0.1:0", "--log-level", "error"]
    with subprocess.Popen(line, env=user.environment, stdout=subprocess.PIPE, text=True) as server:
        try:
            address = server.stdout.readline().split()[1]
            assert HASH in user.run("starling", "run", QUICKSTART, "--server", address)
            assert f"{user.package}/engine_binary/libcoreclr.so" in Path(f"/proc/{server.pid}/maps").read_text()
        finally:
            server.terminate()
    assert server.returncode == 0


def test_a_csharp_plug_in_needs_the_sdk(folder, user):
    user.run("starling", "new", "algorithm", "mine")
    line = "starling", "run", "mine.cs", "mine.yaml", "--set", "rounds=1"
    assert "mine.cs: a C# plug-in needs the .NET 11 SDK" in user.run(*line, code=2)
    assert "final hash" in user.run(*line, DOTNET_ROOT=str(Path(shutil.which("dotnet")).resolve().parent))


def test_the_manylinux_wheel_is_small_and_needs_neither_libtorch_nor_openssl(folder):
    run(sys.executable, *PIP, "wheel", "--no-deps", "--no-index", "--config-settings", "engine=manylinux", ROOT / "python")
    wheel = next(folder.glob("*-py3-none-manylinux_2_*_x86_64.whl"))
    user = User(folder)
    user.install(wheel)
    engine = user.package / "engine_binary"
    notices = (engine / "THIRD-PARTY-NOTICES.txt").read_text()
    assert wheel.stat().st_size < 100e6
    assert "\nOpenSSL" in notices and "\nlibtorch" not in notices
    model = "model={ kind: resnet18-gn, cpu_backend: libtorch }"
    assert "the manylinux wheel omits it" in user.run("starling", "run", QUICKSTART, "--set", model, code=2)

    # Invalid files that come first in the search path make the system's OpenSSL unloadable.
    for name in "libcrypto.so.3", "libssl.so.3", "libssl.so.1.1", "libssl.so":
        (folder / name).touch()
    assert HASH in user.run(engine / "starling", "run", QUICKSTART, LD_LIBRARY_PATH=str(folder))
    shutil.rmtree(engine / "openssl")
    assert "libssl" in user.run(engine / "starling", "run", QUICKSTART, LD_LIBRARY_PATH=str(folder), code=-signal.SIGABRT)


def test_the_manylinux_tag_follows_from_the_binaries(monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "python" / "build")
    import manylinux

    # Debian's bash needs libtinfo, and a newer glibc than the .NET runtime does.
    bash = "bash", Path("/bin/bash")
    with pytest.raises(manylinux.BuildError, match="bash needs libtinfo"):
        manylinux.compute_tag([bash])
    tinfo = re.search(r"(libtinfo\S+) => (\S+)", run("ldd", "/bin/bash"))
    newest = max(int(minor) for minor in re.findall(r"GLIBC_2\.(\d+)\)", run("ldd", "-v", "/bin/bash").split("/bin/bash:")[1].split(":\n")[0]))
    assert manylinux.compute_tag([bash, (tinfo[1], Path(tinfo[2]))]) == f"manylinux_2_{newest}_x86_64"
    assert manylinux.compute_tag([("README.md", ROOT / "README.md")]) == "manylinux_2_27_x86_64"


def test_other_engines_take_precedence_over_that_of_the_wheel(folder, user):
    (folder / "starling").write_text("#!/bin/sh\n")
    (folder / "starling").chmod(0o755)
    find = "python", "-I", "-c", FIND_ENGINE
    assert user.run(*find, STARLING="other engine") == "other engine\n"
    assert user.run(*find, PATH=f"{user.environment['PATH']}:{folder}") == f"{folder}/starling\n"
    assert user.run(*find, StarlingDevice="cuda", XDG_CACHE_HOME=f"{folder}/cache").startswith(f"{folder}/cache/starling/engine/")


@pytest.mark.parametrize("source", ["{}/python", "git+file://{}#subdirectory=python"])
def test_without_an_sdk_the_package_installs_and_builds_on_first_use(folder, checkout, source):
    user = User(folder)
    assert "will build the engine on first use, because the .NET 11 SDK was not found" in user.install("-v", source.format(checkout))
    assert user.run("starling", "--version", STARLING=os.environ["STARLING"], PATH=f"{folder}/venv/bin:{os.environ['PATH']}").startswith(VERSION)
    assert "the .NET 11 SDK is missing" in user.run("starling", "--version", code=1)
    built = Path(user.run("python", "-c", FIND_ENGINE).strip()).parent
    wanted = [str(path.relative_to(checkout)) for path in (checkout / "src").rglob("*") if path.is_file()]
    for project in (checkout / "src").glob("*/*.csproj"):       # what they take from elsewhere
        wanted += re.findall(r'\.\./\.\./([^;"]+)', project.read_text())
    assert built.is_relative_to(folder / ".cache") and len(wanted) > 500
    assert [path for path in wanted if not list(built.glob(path))] == []
    assert (built / "src" / "commit.txt").read_text() == run("git", "rev-parse", "HEAD", cwd=checkout).strip()


def test_a_failed_build_is_an_error_only_if_the_binary_was_requested(folder):
    user = User(folder)
    (folder / "bin" / "dotnet").write_text('#!/bin/sh\n[ "$1" = --list-sdks ] && echo 11.0.100 && exit\necho error NU1301\nexit 1\n')
    (folder / "bin" / "dotnet").chmod(0o755)
    line = "python", *PIP, "wheel", "-v", "--no-deps", "--no-index", ROOT / "python"
    assert "NU1301" in user.run(*line, "--config-settings", "engine=binary", code=1)
    assert "Set it to auto, binary, manylinux or source" in user.run(*line, "--config-settings", "engine=other", code=1)
    assert "NU1301" in user.run(*line)
    assert [path.name for path in folder.glob("*.whl")] == [f"starling_federated-{VERSION}-py3-none-any.whl"]


def test_compiled_output_is_reused_only_while_it_is_current(folder, monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "python" / "build")
    from native_engine import _is_built

    def stamp(device):
        (folder / ".starling" / "built").write_text(f"{device}\n{source}\n")
        os.utime(folder / ".starling" / "built", (2000, 2000))

    def write(path, time):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
        os.utime(path, (time, time))

    source, added = folder / "src" / "A.cs", folder / "src" / "B.cs"
    write(folder / ".starling" / "build" / "bin" / "A.dll", 2000)
    write(source, 1000)
    stamp("cuda")
    assert not _is_built(folder)
    stamp("cpu")
    assert _is_built(folder)
    write(source, 3000)
    assert not _is_built(folder)
    write(source, 1000)
    write(added, 1000)
    assert not _is_built(folder)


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
        code = f"import wheel_of_checkout as backend; backend.{hook}({str(folder / into)!r}, dict(engine='source'))"
        subprocess.run([sys.executable, "-B", "-c", code], cwd=source / "build", check=True)
        return next((folder / into).iterdir())

    with tarfile.open(build(ROOT / "python", "build_sdist", "sdist")) as archive:
        archive.extractall("unpacked")
    wheels = build(ROOT / "python", "build_wheel", "direct"), build(next((folder / "unpacked").iterdir()), "build_wheel", "indirect")
    direct, indirect = ({entry.filename: entry.CRC for entry in zipfile.ZipFile(wheel).infolist()} for wheel in wheels)
    assert direct == indirect and "starling/engine_sources/starling" in direct
