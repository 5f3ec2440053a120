"""Compare experiments over several seeds, and read the results."""

from __future__ import annotations

import csv
import json
import os
import re
import warnings
from pathlib import Path
from typing import Any, Callable, Dict, Iterable, List, Mapping, Optional, Sequence, Union

import numpy.typing as npt

from ._launcher import command, display, temporary
from ._launcher.arms import Arms, format_grid
from ._launcher.plug_ins import Definitions
from ._launcher.progress import StudyProgress
from ._launcher.study_paths import StudyPaths
from ._results import columns
from .runs import AnyPath, Run, server_options

_RESUME = "repeat its starling.study call or its command, which keeps the finished runs"


class Study:
    """The results in a study directory. Printing it shows the table, and a notebook also shows the figure."""

    def __init__(self, path: AnyPath) -> None:
        self.path = Path(path)
        """The study directory."""
        plan = _read_plan(self.path)
        self.varied: List[str] = plan.get("varied", [])
        """The keys that a sweep varies. It is empty for other studies."""
        with open(self.path / "table.csv", newline="", encoding="utf-8") as file:
            self.table: List[Dict[str, Any]] = [{name: _value(name, text) for name, text in row.items()} for row in csv.DictReader(file)]
            """The rows of table.csv, one per arm and setting, ready for pandas.DataFrame. An empty cell is None."""
        arms = self._match_rows(plan["arms"]) if self.varied else {arm["name"]: arm for arm in plan["arms"]}
        self.runs: Dict[Any, List[Run]] = {name: [Run(self.path / run["folder"]) for run in arm["runs"]] for name, arm in arms.items()}
        """The runs of each arm, in the order of their seeds. In a sweep, the key also has the table's values, as in ("fedavg", 0.1)."""

    def __repr__(self) -> str:
        return (self.path / "table.txt").read_text(encoding="utf-8")

    def _repr_html_(self) -> str:
        markdown = self.path / "table.md"
        table = display.render_study_table(markdown.read_text(encoding="utf-8")) if markdown.exists() else display.text(repr(self))
        return display.figure(self.path / "figure.svg", "Results and differences of the arms") + table

    @property
    def history(self) -> Dict[str, npt.NDArray[Any]]:
        """
        Columns with one entry per run and round, ready for `pandas.DataFrame`: `arm`, the varied keys, `seed`, `round` and all metrics. A value
        that was not measured is NaN. Tuning runs are left out.
        """
        labelled = []
        for key, runs in self.runs.items():
            labels = dict(zip(["arm", *self.varied], key if self.varied else [key]))
            labelled += [({**labels, "seed": run.manifest["seed"]}, run.metrics) for run in runs]
        return columns.stack_runs(labelled)

    # After an interruption, study.json already lists the arms of the next table. New ones have no runs.
    def _match_rows(self, planned: List[Dict[str, Any]]) -> Dict[Any, Dict[str, Any]]:
        arms = [arm for arm in planned if arm["runs"]]
        if len(arms) != len(self.table) or not all(map(_can_be_row, arms, self.table)):
            raise ValueError(f"{self.path}: table.csv is older than the study's plan; {_RESUME}")
        return {(row["arm"], *(row[key] for key in self.varied)): arm for row, arm in zip(self.table, arms)}


def study(
    arms: Union[AnyPath, Mapping[str, Union[AnyPath, Mapping[str, Any]]]], *, seeds: int = 5, out: AnyPath = "study",
    tune: Optional[Mapping[str, Iterable[Any]]] = None, vary: Optional[Mapping[str, Iterable[Any]]] = None, measure: Optional[str] = None,
    server: Union[str, Sequence[str], None] = None, token_file: Optional[AnyPath] = None, keep_checkpoints: bool = False,
    on_round: Optional[Callable[[Dict[str, Any]], object]] = None, plug_in: Optional[AnyPath] = None, tune_seeds: int = 1,
    gpus: Optional[Iterable[int]] = None, **keys: Any,
) -> Study:
    """
    Run experiments over several seeds, and test whether their results differ from those of the first.

    Example: study({"fedavg": {}, "scaffold": {"algorithm": {"name": "scaffold"}}}, seeds=3, **experiment)

    Args:
        arms: Each experiment by its name: the path of its file, or a dict of keys. Keys may be dotted, as in {"local.steps": 8}. You can pass
            classes and functions instead of their names, as in `run`. It can also be the path of one file with the key `arms`.
        seeds: The number of seeds.
        out: The study directory. A later call trains only the runs that are missing from it, or whose code or inputs have changed.
        tune: Runs a grid search on validation data for each arm and setting first, as in {"local.learning_rate": [0.1, 0.4]}. An arm's own
            key `tune` adds to this grid.
        vary: Runs a parameter sweep over one or two dotted keys, as in {"data.partition.alpha": [0.1, 1, 10]}. A dict arm that writes
            such a key itself keeps its value.
        measure: The column of metrics.csv to tune and compare by, such as "f1_macro", or a cost such as "rounds_to:0.9".
        server: Run the experiments on this server, as in `run`. By default, they run on this machine.
        token_file: A file with the token for `server`. By default, the token is read from $STARLING_TOKEN, if that is set.
        keep_checkpoints: Keep the final checkpoint of each run, so that a later call with more `rounds` extends the runs.
        on_round: As in `run`, and the dict also has `arm`, `seed` and `setting`, a dict of the varied keys that apply to the arm. It is not
            called for tuning runs or kept runs.
        plug_in: A file that defines or imports all classes that the arms name, as on the command line.
        tune_seeds: The number of seeds over which each tuning candidate is averaged.
        gpus: With `device="cuda"`, the index of a GPU for each run at a time, as in [0, 0, 1]. By default, there is one run at a time.
        keys: The keys that all arms have. They override those of a file, as in `run`. A dict arm's key replaces the whole section of that
            name, and its dotted key replaces one value.

    Raises:
        RuntimeError: The study failed. The message contains the reason.
        TypeError: A value cannot be written to an experiment file, or `arms`, `vary` or `gpus` has the wrong form.
        ValueError: An arm's name is not a valid file name, two classes have the same name, or `token_file` lacks `server`.
    """
    definitions, progress = Definitions(plug_in), StudyProgress(on_round)
    # A server has another working directory, and a C# plug-in receives its options as they are.
    is_portable = server is None and not os.fspath(plug_in or "").endswith(".cs")
    spell_path = StudyPaths(Path(out)).spell_path if is_portable else os.path.abspath
    experiments = Arms(arms, keys if tune is None else {**keys, "tune": tune}, definitions, spell_path)
    options = ["--seeds", str(int(seeds)), "--out", os.fspath(out), *server_options(server, token_file)]
    if measure is not None:
        options.append(f"--measure={measure}")
    if tune_seeds != 1:
        options.append(f"--tune-seeds={tune_seeds}")
    if gpus is not None:
        options.append(f"--gpus={_format_gpus(gpus)}")
    if keep_checkpoints:
        options.append("--keep-checkpoints")
    with temporary.create_folder() as folder:
        files = experiments.write(folder)
        options += [f"--vary={values}" for values in format_grid("vary", vary or {}, definitions)]
        options += ["--launcher", json.dumps(dict(files=experiments.files, reports_rounds=on_round is not None))]
        with definitions.plug_in() as program:
            command.call(["run", *program, *files, *options, "--json"], progress.show, definitions.environment)
    return Study(out)


def _format_gpus(gpus: Iterable[int]) -> str:
    indices = [] if isinstance(gpus, (str, int)) else [str(gpu) for gpu in gpus]
    if not indices:
        raise TypeError(f"gpus: expected a list with the index of a GPU for each run at a time, such as [0, 0, 1]; got {gpus!r}")
    return ",".join(indices)


def _read_plan(path: Path) -> Dict[str, Any]:
    if not (path / "study.json").exists():
        raise FileNotFoundError(f"{path / 'study.json'} does not exist; give the `out` directory of a study, or open a run with starling.load")
    if not (path / "table.csv").exists():
        raise FileNotFoundError(f"{path}: this study has not finished, so it has no table.csv; {_RESUME}")
    plan: Dict[str, Any] = json.loads((path / "study.json").read_text(encoding="utf-8"))
    if any(len(arm["runs"]) < len(plan["seeds"]) for arm in plan["arms"]):
        warnings.warn(f"{path}: these results lack the seeds or arms that were added last; {_RESUME}", stacklevel=3)
    return plan


# Only numbers and single words have the same text in study.json and in the table.
def _can_be_row(arm: Mapping[str, Any], row: Mapping[str, Any]) -> bool:
    texts = {key: text.strip('"') for key, text in {"arm": arm["name"], **arm["setting"]}.items()}
    return all(_value(key, text) == row[key] for key, text in texts.items() if re.fullmatch(r"\w[\w.-]*", text))


def _value(column: str, text: str) -> Any:
    return text if column in ("arm", "measure", "verdict") else columns.parse_label(text)
