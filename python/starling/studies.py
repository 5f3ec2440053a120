"""Compare experiments over several seeds, and read the results."""

from __future__ import annotations

import csv
import json
import os
import re
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Dict, List, Mapping

from . import command, display
from .plug_ins import Definitions
from .runs import AnyPath, Run


class Study:
    """The results in a study directory. Printing it shows the table, and a notebook also shows the figure."""

    def __init__(self, path: AnyPath) -> None:
        self.path = Path(path)
        arms = json.loads((self.path / "study.json").read_text(encoding="utf-8"))["arms"]
        self.runs: Dict[str, List[Run]] = {arm["name"]: [Run(self.path / run["folder"]) for run in arm["runs"]] for arm in arms}
        """The runs of each arm, in the order of their seeds."""
        with open(self.path / "table.csv", newline="", encoding="utf-8") as file:
            self.table: List[Dict[str, Any]] = [{name: _value(name, text) for name, text in row.items()} for row in csv.DictReader(file)]
            """The rows of table.csv, one per arm, ready for pandas.DataFrame. An empty cell is None."""

    def __repr__(self) -> str:
        return (self.path / "table.txt").read_text(encoding="utf-8")

    def _repr_html_(self) -> str:
        return display.text(repr(self)) + display.figure(self.path / "figure.svg", "Learning curves and differences of the arms")


def study(arms: Mapping[str, Mapping[str, Any]], *, seeds: int = 5, out: AnyPath = "study", **keys: Any) -> Study:
    """
    Run experiments over several seeds, and test whether their results differ from those of the first.

    Example: study({"fedavg": {}, "scaffold": {"algorithm": {"name": "scaffold"}}}, seeds=3, **experiment)

    Args:
        arms: The keys of each experiment by its name. You can pass classes and functions instead of their names, as in `run`.
        seeds: The number of seeds.
        out: The study directory. Calling again with the same arguments continues an interrupted study.
        keys: The keys that all arms have. An arm's key replaces the whole section of that name.

    Raises:
        RuntimeError: The study failed. The message contains the reason.
        TypeError: A value cannot be written to an experiment file.
        ValueError: A name cannot be that of a file, or the classes are not all defined in one file.
    """
    if not isinstance(arms, Mapping) or not all(isinstance(arm, Mapping) for arm in arms.values()):
        raise TypeError('arms: give a dict of experiments by name, as in {"fedavg": {}, "scaffold": {"algorithm": {"name": "scaffold"}}}')
    if wrong := [name for name in arms if not re.fullmatch(r"[A-Za-z0-9][\w.-]*", name, re.ASCII)]:
        raise ValueError(f"arms: {wrong[0]!r} cannot name an arm; use letters, digits, '.', '-' and '_'")
    definitions = Definitions()
    experiments = {name: {key: definitions.plain(key, value) for key, value in {**keys, "name": name, **arm}.items()} for name, arm in arms.items()}
    with ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        for name, experiment in experiments.items():
            Path(folder, f"{name}.yaml").write_text(json.dumps(_with_full_paths(experiment)), encoding="utf-8")
        files = [*stack.enter_context(definitions.plug_in()), *(os.path.join(folder, f"{name}.yaml") for name in experiments)]
        command.call(["run", *files, "--seeds", str(int(seeds)), "--out", os.fspath(out), "--json"], _show)
    return Study(out)


# The engine reads a path relative to the experiment's file, but the script means its working directory.
def _with_full_paths(value: Any, key: str = "") -> Any:
    if isinstance(value, dict):
        return {name: _with_full_paths(item, name) for name, item in value.items()}
    return os.path.abspath(value) if isinstance(value, str) and key.endswith("path") and os.path.exists(value) else value


def _show(line: str) -> None:
    event = json.loads(line) if line.startswith("{") else {}
    if event.get("event") == "finished":
        print(f"{event['arm']}: seed {event['seed']} finished", file=sys.stderr, flush=True)


def _value(column: str, text: str) -> Any:
    return text if column in ("arm", "measure", "verdict") else json.loads(text) if re.fullmatch(r"-?\d[\d.eE+-]*", text) else text or None
