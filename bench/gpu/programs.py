"""Runs a workload with Starling or with the plain script, and times it."""
from __future__ import annotations

import csv
import json
import os
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from workloads import WORKLOADS

_HERE = Path(__file__).resolve().parent
_BENCH = _HERE.parent
_STARLING = os.environ.get("STARLING") or str(_BENCH.parent / "starling")
_PYTHON = os.environ.get("STARLING_PYTHON") or sys.executable
_ERROR_LINES = 15


class MeasurementError(Exception):
    """A program failed, or left no round to measure."""


@dataclass(frozen=True)
class Timing:
    round_seconds: float
    """The median over the rounds after the warm-up."""
    command_seconds: float
    """The time from the start of the process to its end."""


def prepare_starling() -> None:
    """Start Starling once, so that no timed command includes building it."""
    _run_command([_STARLING, "--version"])


def locate_dataset() -> Path:
    """Return the directory of CIFAR-10. Starling downloads it, unless it is already in STARLING_DATA."""
    if root := os.environ.get("STARLING_DATA"):
        folder = Path(root, "cifar10")
        if any(folder.glob("cifar-10-*bin*")):
            return folder
    output, _ = _run_command([_STARLING, "data", "fetch", "cifar10", "--json"])
    return Path(json.loads(output)["folder"])


def time_script(name: str, rounds: int, device: str, dataset: Path) -> Timing:
    """Run the plain script for the given rounds and a final one, like `time_starling`."""
    paths = [str(_BENCH / "commands"), str(_BENCH), *filter(None, [os.environ.get("PYTHONPATH")])]
    command = [_PYTHON, str(_HERE / "plain.py"), name, str(rounds + 1), device]
    output, command_seconds = _run_command(command, PYTHONPATH=os.pathsep.join(paths), BENCH_DATASET=str(dataset))
    seconds = json.loads(output.splitlines()[-1])["seconds"]
    return Timing(statistics.median(seconds[_select_timed(rounds)]), command_seconds)


def time_starling(name: str, rounds: int, device: str, overrides: Sequence[str]) -> Timing:
    """Run Starling for the given rounds and a final one, which is not timed because its `wall_seconds` includes the last checkpoint."""
    workload = WORKLOADS[name]
    files = [str(_HERE / file) for file in (workload.plug_in, f"{name}.yaml") if file]
    settings = [f"device={device}", f"rounds={rounds + 1}", "evaluation.every=0", *workload.overrides, *overrides]
    with tempfile.TemporaryDirectory(prefix="starling-bench-") as folder:
        command = [_STARLING, "run", *files, "--out", folder, "--quiet", *(word for setting in settings for word in ("--set", setting))]
        output, command_seconds = _run_command(command, STARLING_PYTHON=_PYTHON)
        with open(Path(output.splitlines()[-1], "metrics.csv"), newline="") as file:
            rows = list(csv.DictReader(file))
    seconds = [float(row["wall_seconds"]) for row in rows[_select_timed(rounds)] if not row["test_loss"]]
    if not seconds:
        raise MeasurementError("Starling ran no round without evaluation after the warm-up. Check your --set options.")
    return Timing(statistics.median(seconds), command_seconds)


def _select_timed(rounds: int) -> slice:
    """The first half of the rounds is the warm-up."""
    return slice(rounds // 2, rounds)


def _run_command(command: Sequence[str], **environment: str) -> tuple[str, float]:
    """Return the standard output of a command, and its seconds."""
    start = time.perf_counter()
    try:
        ended = subprocess.run(command, env=dict(os.environ, **environment), stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8")
    except OSError as error:
        variable = "STARLING" if command[0] == _STARLING else "STARLING_PYTHON"
        raise MeasurementError(f"Cannot start {command[0]}: {error.strerror}. Set {variable} to the program's path.") from error
    if ended.returncode:
        last_lines = (ended.stdout + ended.stderr).splitlines()[-_ERROR_LINES:]
        raise MeasurementError("\n".join([f"{shlex.join(command)} failed with exit code {ended.returncode}:", *last_lines]))
    return ended.stdout, time.perf_counter() - start
