"""Builds the wheel with the standard library alone: the package, and the engine's sources, which build themselves where they are first used."""

from __future__ import annotations

import base64
import hashlib
import zipfile
from pathlib import Path
from typing import Any, Iterator, Optional, Tuple

HERE = Path(__file__).resolve().parents[1]
NAME, VERSION = "starling_federated", "0.1.0"


def engine() -> Iterator[Tuple[str, bytes]]:
    """What ./starling needs to build the command line."""
    for pattern in ("starling", "global.json", ".editorconfig", "Directory.*", "src/**/*", "examples/**/*.yaml", "python/starling/*.py"):
        for path in sorted(HERE.parent.glob(pattern)):
            if path.is_file() and not {"bin", "obj"} & set(path.relative_to(HERE.parent).parts):
                yield path.relative_to(HERE.parent).as_posix(), path.read_bytes()


def files() -> Iterator[Tuple[str, bytes]]:
    """Names in the wheel, and contents."""
    for path in sorted((HERE / "starling").iterdir()):
        if path.suffix == ".py" or path.name == "py.typed":
            yield f"starling/{path.name}", path.read_bytes()
    stamp = hashlib.sha256()
    for name, data in engine():
        stamp.update(name.encode() + b"\0" + hashlib.sha256(data).digest())
        yield f"starling/engine_sources/{name}", data
    yield "starling/engine_sources/stamp", stamp.hexdigest()[:16].encode()


def build_wheel(folder: str, config_settings: Optional[Any] = None, metadata_directory: Optional[str] = None) -> str:
    """What pip calls."""
    info = f"{NAME}-{VERSION}.dist-info"
    head = (
        f"Metadata-Version: 2.1\nName: starling-federated\nVersion: {VERSION}\nRequires-Python: >=3.9\nRequires-Dist: numpy\n"
        "Provides-Extra: torch\nRequires-Dist: torch>=1.13; extra == 'torch'\n"
        f"Description-Content-Type: text/markdown\n\n{(HERE / 'README.md').read_text(encoding='utf-8')}"
    )
    tag = "Wheel-Version: 1.0\nGenerator: wheel_of_checkout\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    parts = [*files(), (f"{info}/METADATA", head.encode()), (f"{info}/WHEEL", tag.encode())]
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
