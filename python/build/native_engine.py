"""Builds the self-contained engine, which includes the .NET runtime, for a platform wheel."""

from __future__ import annotations

import os
import platform
import re
import shutil
import subprocess
import sys
import sysconfig
from contextlib import suppress
from pathlib import Path
from typing import List, Tuple

import identity


class BuildError(Exception):
    """The engine cannot be built on this machine. The message has the reason and the remedy."""


def platform_tag() -> str:
    """The platform tag of the wheel with libtorch. It is not manylinux, because that engine needs the system's OpenSSL."""
    if sys.platform == "darwin":    # Python may be a universal binary, but the engine is not.
        return f"macosx_{platform.mac_ver()[0].split('.')[0]}_0_{platform.machine()}"
    return re.sub(r"[-.]", "_", sysconfig.get_platform())


def build(root: Path, scratch: Path, *options: str) -> List[Tuple[str, Path]]:
    """Build the engine from the sources in `root` with these MSBuild options, writing only to `scratch`. Returns its files' names and paths."""
    dotnet = _sdk()
    if _is_built(root) and _has_current_commit(root):
        # Only the main assembly depends on how the runtime is deployed, so the others and their precompiled images are reused.
        # That can fail if another build is using them.
        with suppress(OSError, BuildError):
            compiled, copy = root / ".starling" / "build", scratch / "incremental" / "build"
            # The tests are built in the same directory, each with its own libtorch.
            for project in (path.stem for path in root.glob("src/*/*.csproj")):
                shutil.copytree(compiled / "obj" / project, copy / "obj" / project)
                if project != "Starling.Client":
                    shutil.copytree(compiled / "bin" / project, copy / "bin" / project)
            return _publish(dotnet, root, copy.parent, "-p:BuildProjectReferences=false", *options)
    return _publish(dotnet, root, scratch, *options)


def _publish(dotnet: str, root: Path, folder: Path, *options: str) -> List[Tuple[str, Path]]:
    output, artifacts, log = folder / "engine", folder / "build", folder / "build.log"
    command = [dotnet, "publish", "src/Client/Starling.Client.csproj", "-v", "minimal", "-o", str(output), "--artifacts-path", str(artifacts)]
    command += ["--self-contained", "-p:StarlingTool=true", "-p:StarlingDevice=cpu", *options]
    settings = {"DOTNET_NOLOGO": "1", "DOTNET_CLI_TELEMETRY_OPTOUT": "1", "MSBUILDDISABLENODEREUSE": "1", "DOTNET_TieredPGO": "0"}
    # The compiler server outlives the build, and would keep a pipe open.
    with log.open("wb") as file:
        code = subprocess.call(command, cwd=root, env={**os.environ, **settings}, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
    if code != 0:
        text = log.read_text(encoding="utf-8", errors="replace").strip()
        raise BuildError(f"`dotnet publish` failed in {root}. Check the access to NuGet and the free disk space. Its output was:\n{text}")
    return [(path.relative_to(output).as_posix(), path) for path in sorted(output.rglob("*")) if path.is_file()]


def _sdk() -> str:
    """The `dotnet` command, from the places where ./starling looks for it."""
    fallback = os.environ.get("DOTNET_ROOT") or os.path.expanduser("~/.dotnet")
    for dotnet in filter(None, (shutil.which("dotnet"), shutil.which("dotnet", path=fallback))):
        if re.search(rb"^11\.", subprocess.run([dotnet, "--list-sdks"], capture_output=True).stdout, re.MULTILINE):
            return dotnet
    raise BuildError(
        "the .NET 11 SDK was not found. Install it from https://dotnet.microsoft.com/download/dotnet/11.0 and put `dotnet` on your PATH.")


def _is_built(root: Path) -> bool:
    """Whether ./starling has compiled these sources for the CPU. Its stamp lists the device and the sources, and has the build's time."""
    stamp = root / ".starling" / "built"
    if not stamp.is_file() or not (root / ".starling" / "build" / "bin").is_dir():
        return False
    device, *lines = stamp.read_text(encoding="utf-8", errors="replace").splitlines()
    # The Python package is not compiled.
    listed = {path for path in map(Path, lines) if root / "python" / "starling" not in path.parents}
    sources = {path for path in root.glob("src/**/*") if path.is_file() and not {"bin", "obj"} & set(path.relative_to(root).parts)}
    sources.update(path for pattern in ("*.props", "*.targets", "global.json", ".editorconfig") for path in root.glob(pattern))
    sources.update(root.glob("examples/python/core/*.py"))
    return device == "cpu" and listed == sources and all(path.stat().st_mtime_ns <= stamp.stat().st_mtime_ns for path in sources)


def _has_current_commit(root: Path) -> bool:
    """Whether the assembly that ./starling has compiled records the commit that a new build would record."""
    version = root / ".starling" / "version"
    return version.is_file() and version.read_text(encoding="utf-8").strip().partition("+")[2] == identity.find_commit(root)
