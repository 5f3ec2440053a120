"""A build backend that needs only the standard library. It packs the engine's sources, which build themselves where they are first used."""

from __future__ import annotations

import base64
import hashlib
import io
import tarfile
import zipfile
from pathlib import Path
from typing import Any, Iterable, Iterator, Optional, Tuple

HERE = Path(__file__).resolve().parents[1]
NAME, VERSION = "starling_federated", "0.1.0"

# A source distribution has the engine's sources inside it, and a checkout around it.
PACKED = "engine_sources"
ROOT = HERE / PACKED if (HERE / PACKED).is_dir() else HERE.parent


def engine() -> Iterator[Tuple[str, bytes]]:
    """What ./starling needs to build the command line."""
    entries = "starling", "starling.cmd", "starling.ps1"
    for pattern in (*entries, "global.json", ".editorconfig", "Directory.*", "src/**/*", "examples/**/*.yaml", "python/starling/*.py"):
        for path in sorted(ROOT.glob(pattern)):
            if path.is_file() and not {"bin", "obj"} & set(path.relative_to(ROOT).parts):
                yield path.relative_to(ROOT).as_posix(), path.read_bytes()


def package() -> Iterator[Tuple[str, bytes]]:
    """The names and contents of the package's own files."""
    for path in sorted((HERE / "starling").iterdir()):
        if path.suffix == ".py" or path.name == "py.typed":
            yield f"starling/{path.name}", path.read_bytes()


def files() -> Iterator[Tuple[str, bytes]]:
    """The names and contents of the files in the wheel."""
    yield from package()
    stamp = hashlib.sha256()
    for name, data in engine():
        stamp.update(name.encode() + b"\0" + hashlib.sha256(data).digest())
        yield f"starling/engine_sources/{name}", data
    yield "starling/engine_sources/stamp", stamp.hexdigest()[:16].encode()


def build_wheel(wheel_directory: str, config_settings: Optional[Any] = None, metadata_directory: Optional[str] = None) -> str:
    """The hook of `pip install` and `python -m build`."""
    return write_wheel(wheel_directory, files())


def build_editable(wheel_directory: str, config_settings: Optional[Any] = None, metadata_directory: Optional[str] = None) -> str:
    """The hook of `pip install -e`. The package is then imported from the checkout, and uses the checkout's engine."""
    return write_wheel(wheel_directory, [(f"{NAME}.pth", f"{HERE}\n".encode())])


def build_sdist(sdist_directory: str, config_settings: Optional[Any] = None) -> str:
    """The hook with which `python -m build` creates a source distribution."""
    own = [(name, (HERE / name).read_bytes()) for name in ("pyproject.toml", "README.md", f"build/{Path(__file__).name}")]
    sources = [(f"{PACKED}/{name}", data) for name, data in engine()]
    sdist = f"{NAME}-{VERSION}.tar.gz"
    with tarfile.open(Path(sdist_directory, sdist), "w:gz", format=tarfile.PAX_FORMAT) as archive:
        for name, data in [("PKG-INFO", metadata()), *own, *package(), *sources]:
            entry = tarfile.TarInfo(f"{NAME}-{VERSION}/{name}")
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return sdist


def metadata() -> bytes:
    """The package's core metadata."""
    return (
        f"Metadata-Version: 2.2\nName: starling-federated\nVersion: {VERSION}\nRequires-Python: >=3.9\nRequires-Dist: numpy\n"
        "Provides-Extra: torch\nRequires-Dist: torch>=1.13; extra == 'torch'\n"
        f"Description-Content-Type: text/markdown\n\n{(HERE / 'README.md').read_text(encoding='utf-8')}"
    ).encode()


def write_wheel(folder: str, content: Iterable[Tuple[str, bytes]]) -> str:
    """Write a wheel with these files, and return its name."""
    info = f"{NAME}-{VERSION}.dist-info"
    tag = "Wheel-Version: 1.0\nGenerator: wheel_of_checkout\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    parts = [*content, (f"{info}/METADATA", metadata()), (f"{info}/WHEEL", tag.encode())]
    parts.append((f"{info}/entry_points.txt", b"[console_scripts]\nstarling = starling.__main__:main\n"))
    record = "".join(f"{name},sha256={digest(data)},{len(data)}\n" for name, data in parts)
    wheel = f"{NAME}-{VERSION}-py3-none-any.whl"
    with zipfile.ZipFile(Path(folder, wheel), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, data in [*parts, (f"{info}/RECORD", f"{record}{info}/RECORD,,\n".encode())]:
            archive.writestr(name, data)
    return wheel


def digest(data: bytes) -> str:
    """SHA-256 as RECORD has it."""
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
