"""Keeps the finished runs of an unfinished study in its `results` directory, so that another machine can complete its table and figure."""
import json
import os
import shutil
import tempfile
import zipfile
import zlib
from pathlib import Path

FINAL_STATUSES = ("complete", "diverged")

# A study needs no more than these to keep a run.
FILES = ["experiment.yaml", "metrics.csv", "manifest.json"]


def locate_input_copies(study: Path) -> Path:
    """Returns the directory that `write_input_copies` in run.sh fills. It exists only if the study's input files can be written again."""
    return study.with_name(f"{study.name}-inputs")


def save_runs(study: Path, archives: Path) -> None:
    """Writes one archive per run, without its input files.

    Those may be data or models. A run that has any is left out, unless run.sh can write them again.
    """
    for manifest in study.glob("*/*/manifest.json"):
        run = manifest.parent
        archive = archives / run.parent.name / f"{run.name}.zip"
        has_ended = json.loads(manifest.read_bytes())["status"] in FINAL_STATUSES
        is_restorable = locate_input_copies(study).exists() or not any(run.glob("inputs/*"))
        if has_ended and is_restorable and not archive.exists():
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


def identify_inputs(run: Path) -> list[object]:
    manifest = json.loads((run / "manifest.json").read_bytes())
    return [manifest["seed"], manifest["hashes"]["initial"], manifest["inputs"]]


def find_inputs(run: Path, study: Path) -> Path:
    """Returns the directory in which run.sh has written the input files of an unpacked run again."""
    originals = locate_input_copies(study)
    for manifest in originals.glob("*/*/manifest.json"):
        if identify_inputs(manifest.parent) == identify_inputs(run):
            return manifest.with_name("inputs")
    raise SystemExit(
        f"{originals}: no run has the input files and initial parameters of a recorded run. "
        f"Delete studies/papers/{study.name}/results/finished to train the study again."
    )


def restore_runs(study: Path, archives: Path) -> None:
    """Unpacks the runs that the study directory lacks. The manifest comes last, because Starling ignores a run without one."""
    for archive in archives.glob("*/*.zip"):
        run = study / archive.parent.name / archive.stem
        if (run / "manifest.json").exists():
            continue
        run.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=run) as temporary:
            unpack_run(archive, Path(temporary))
            if locate_input_copies(study).exists():
                # The copies are read-only, so those of an interrupted command cannot be overwritten.
                shutil.rmtree(run / "inputs", ignore_errors=True)
                shutil.copytree(find_inputs(Path(temporary), study), run / "inputs")
            for name in FILES:
                Path(temporary, name).replace(run / name)
