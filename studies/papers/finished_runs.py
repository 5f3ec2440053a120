"""Keeps the finished runs of an unfinished study in its `results` directory, so that another machine can complete its table and figure."""
import json
import os
import tempfile
import zipfile
import zlib
from pathlib import Path

FINAL_STATUSES = ("complete", "diverged")

# A study needs no more than these to keep a run.
FILES = ["experiment.yaml", "metrics.csv", "manifest.json"]


def save_runs(study: Path, archives: Path) -> None:
    """Writes one archive per run. Runs with input files are left out, because those may be data or models."""
    for manifest in study.glob("*/*/manifest.json"):
        run = manifest.parent
        archive = archives / run.parent.name / f"{run.name}.zip"
        has_ended = json.loads(manifest.read_bytes())["status"] in FINAL_STATUSES
        if has_ended and not archive.exists() and not any(run.glob("inputs/*")):
            pack_run(run, archive)


def pack_run(run: Path, archive: Path) -> None:
    archive.parent.mkdir(parents=True, exist_ok=True)
    temporary = archive.with_suffix(f".{os.getpid()}.partial")
    with zipfile.ZipFile(temporary, "w", zipfile.ZIP_DEFLATED) as file:
        for name in FILES:
            file.write(run / name, name)
    temporary.replace(archive)


def unpack_run(archive: Path, directory: Path) -> None:
    try:
        with zipfile.ZipFile(archive) as file:
            file.extractall(directory, FILES)
    except (zipfile.BadZipFile, zlib.error, EOFError, KeyError) as error:
        raise SystemExit(f"{archive}: the archive is damaged ({error}). Restore it with git, or delete it to train the run again.")


def restore_runs(study: Path, archives: Path) -> None:
    """Unpacks the runs that the study directory lacks. The manifest comes last, because Starling ignores a run without one."""
    for archive in archives.glob("*/*.zip"):
        run = study / archive.parent.name / archive.stem
        if (run / "manifest.json").exists():
            continue
        run.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=run) as temporary:
            unpack_run(archive, Path(temporary))
            for name in FILES:
                Path(temporary, name).replace(run / name)
