"""A build backend that needs only the standard library.

With the .NET SDK, it builds a platform wheel that contains the self-contained engine. Without the SDK, the wheel has only the engine's
sources, which are built on first use. The setting `engine` (`pip wheel --config-settings engine=binary`) selects one or the other.
`engine=manylinux` builds a platform wheel without libtorch, which is small enough for a package index.
"""

from __future__ import annotations

import base64
import hashlib
import io
import itertools
import re
import stat
import sys
import tarfile
import tempfile
import zipfile
from pathlib import Path
from typing import Any, Iterable, Iterator, Optional, Tuple

import identity
import manylinux
import native_engine

HERE = Path(__file__).resolve().parents[1]
# A source distribution has the engine's sources inside it, and a checkout around it.
PACKED = "engine_sources"
ROOT = HERE / PACKED if (HERE / PACKED).is_dir() else HERE.parent

NAME = "starling_federated"
VERSION = identity.read_version(ROOT)
INFO = f"{NAME}-{VERSION}.dist-info"
ENTRY_POINTS = b"[console_scripts]\nstarling = starling.__main__:main\n"
BINARY = "starling/engine_binary"
EXECUTABLES = f"{BINARY}/starling", f"{BINARY}/createdump"
# Most of a platform wheel is libtorch, for which the default level takes twice as long and saves 8 %.
COMPRESSION = 3
# A manylinux wheel has no libtorch, and must stay below PyPI's limit of 100 MB.
MANYLINUX_COMPRESSION = 6


def engine() -> Iterator[Tuple[str, bytes]]:
    """What ./starling needs to build the command line."""
    entries = "starling", "starling.cmd", "starling.ps1"
    sources = "src/**/*", "examples/**/*.yaml", "examples/python/core/*.py", "python/starling/**/*.py"
    for pattern in (*entries, "LICENSE", "global.json", ".editorconfig", "Directory.*", *sources):
        for path in sorted(ROOT.glob(pattern)):
            name = path.relative_to(ROOT).as_posix()
            if name == identity.COMMIT_FILE:
                yield name, identity.find_commit(ROOT).encode()
            elif path.is_file() and not {"bin", "obj"} & set(name.split("/")):
                yield name, path.read_bytes()


def package() -> Iterator[Tuple[str, bytes]]:
    """The names and contents of the package's own files."""
    for path in sorted((HERE / "starling").rglob("*")):
        if path.suffix == ".py" or path.name == "py.typed":
            yield path.relative_to(HERE).as_posix(), path.read_bytes()


def files() -> Iterator[Tuple[str, bytes]]:
    """The names and contents of the files in every wheel. A platform wheel needs the sources for StarlingDevice=cuda."""
    yield from package()
    stamp = hashlib.sha256()
    for name, data in engine():
        stamp.update(name.encode() + b"\0" + hashlib.sha256(data).digest())
        yield f"starling/engine_sources/{name}", data
    yield "starling/engine_sources/stamp", stamp.hexdigest()[:16].encode()


def build_wheel(wheel_directory: str, config_settings: Optional[Any] = None, metadata_directory: Optional[str] = None) -> str:
    """The hook of `pip install`, `pip wheel` and `python -m build`."""
    wanted = (config_settings or {}).get("engine", "auto")
    if wanted not in ("auto", "binary", "manylinux", "source"):
        sys.exit(f"starling: --config-settings engine={wanted} is unknown. Set it to auto, binary, manylinux or source.")
    if wanted != "source":
        try:
            return write_platform_wheel(wheel_directory, is_manylinux=wanted == "manylinux")
        except native_engine.BuildError as error:
            if wanted != "auto":
                sys.exit(f"starling: cannot build the engine: {error}")
            print(f"starling: this wheel will build the engine on first use, because {error}", file=sys.stderr)
    return write_wheel(wheel_directory, files())


def write_platform_wheel(folder: str, is_manylinux: bool) -> str:
    """Build the engine, write a wheel with it, and return the wheel's name."""
    with tempfile.TemporaryDirectory(prefix="starling-wheel-") as scratch:
        if is_manylinux:
            built = list(manylinux.find_openssl().items())
            built += native_engine.build(ROOT, Path(scratch), "-p:StarlingManylinux=true")
            tag = manylinux.compute_tag(built)
        else:
            built = native_engine.build(ROOT, Path(scratch))
            tag = native_engine.platform_tag()
        binaries = ((f"{BINARY}/{name}", path.read_bytes()) for name, path in built)
        return write_wheel(folder, itertools.chain(files(), binaries), tag)


def prepare_metadata_for_build_wheel(metadata_directory: str, config_settings: Optional[Any] = None) -> str:
    """The hook with which pip resolves dependencies. Without it, pip would build the engine to read them."""
    folder = Path(metadata_directory, INFO)
    folder.mkdir(exist_ok=True)
    (folder / "METADATA").write_bytes(metadata())
    (folder / "entry_points.txt").write_bytes(ENTRY_POINTS)
    return INFO


def build_editable(wheel_directory: str, config_settings: Optional[Any] = None, metadata_directory: Optional[str] = None) -> str:
    """The hook of `pip install -e`. The package is then imported from the checkout, and uses the checkout's engine."""
    return write_wheel(wheel_directory, [(f"{NAME}.pth", f"{HERE}\n".encode())])


def build_sdist(sdist_directory: str, config_settings: Optional[Any] = None) -> str:
    """The hook with which `python -m build` creates a source distribution."""
    backend = [f"build/{path.name}" for path in sorted(HERE.glob("build/*.py"))]
    own = [(name, (HERE / name).read_bytes()) for name in ("pyproject.toml", "README.md", *backend)]
    sources = [(f"{PACKED}/{name}", data) for name, data in engine()]
    own.append(("LICENSE", (ROOT / "LICENSE").read_bytes()))
    sdist = f"{NAME}-{VERSION}.tar.gz"
    with tarfile.open(Path(sdist_directory, sdist), "w:gz", format=tarfile.PAX_FORMAT) as archive:
        for name, data in [("PKG-INFO", metadata()), *own, *package(), *sources]:
            entry = tarfile.TarInfo(f"{NAME}-{VERSION}/{name}")
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return sdist


def metadata() -> bytes:
    """The package's core metadata."""
    project = dict(re.findall(r'^([\w-]+) = "(.*)"$', (HERE / "pyproject.toml").read_text(encoding="utf-8"), re.MULTILINE))
    return (
        f"Metadata-Version: 2.4\nName: {project['name']}\nVersion: {VERSION}\nSummary: {project['description']}\n"
        f"License-Expression: {project['license']}\nLicense-File: LICENSE\n"
        f"Requires-Python: {project['requires-python']}\nRequires-Dist: numpy\n"
        "Provides-Extra: torch\nRequires-Dist: torch>=1.13; extra == 'torch'\n"
        "Provides-Extra: notebook\nRequires-Dist: cloudpickle; extra == 'notebook'\n"
        f"Description-Content-Type: text/markdown\n\n{(HERE / 'README.md').read_text(encoding='utf-8')}"
    ).encode()


def write_wheel(folder: str, content: Iterable[Tuple[str, bytes]], platform: str = "any") -> str:
    """Write a wheel with these files, and return its name."""
    tag = f"py3-none-{platform}"
    header = f"Wheel-Version: 1.0\nGenerator: wheel_of_checkout\nRoot-Is-Purelib: {str(platform == 'any').lower()}\nTag: {tag}\n"
    info = [(f"{INFO}/METADATA", metadata()), (f"{INFO}/WHEEL", header.encode()), (f"{INFO}/entry_points.txt", ENTRY_POINTS)]
    info.append((f"{INFO}/licenses/LICENSE", (ROOT / "LICENSE").read_bytes()))
    wheel, record = f"{NAME}-{VERSION}-{tag}.whl", ""
    level = MANYLINUX_COMPRESSION if platform.startswith("manylinux") else COMPRESSION
    with zipfile.ZipFile(Path(folder, wheel), "w", compresslevel=level) as archive:
        for name, data in itertools.chain(content, info):
            add(archive, name, data)
            record += f"{name},sha256={digest(data)},{len(data)}\n"
        add(archive, f"{INFO}/RECORD", f"{record}{INFO}/RECORD,,\n".encode())
    return wheel


def add(archive: zipfile.ZipFile, name: str, data: bytes) -> None:
    """Add a file to a wheel."""
    entry = zipfile.ZipInfo(name)
    # pip keeps an executable bit only if the mode also says that this is a regular file.
    entry.external_attr = (stat.S_IFREG | (0o755 if name in EXECUTABLES else 0o644)) << 16
    archive.writestr(entry, data, zipfile.ZIP_DEFLATED, archive.compresslevel)


def digest(data: bytes) -> str:
    """SHA-256 as RECORD has it."""
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
