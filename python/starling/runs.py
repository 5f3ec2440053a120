"""Run experiments with the engine and read their results."""

from __future__ import annotations

import json
import os
import re
import sys
import tempfile
import warnings
from contextlib import contextmanager, nullcontext
from pathlib import Path
from typing import TYPE_CHECKING, Any, Callable, ContextManager, Dict, Iterator, List, Mapping, Optional, Sequence, Union

import numpy as np
import numpy.typing as npt

from ._common import project_paths, tensors
from ._launcher import command, display, temporary
from ._launcher.plug_ins import Definitions
from ._launcher.progress import Progress, parse_event
from ._results import columns, predictions, resolved_file

if TYPE_CHECKING:
    from torch import Tensor, nn
    from torch.utils.data import Dataset

AnyPath = Union[str, "os.PathLike[str]"]

# The results that a notebook shows in addition to losses, accuracies and test metrics.
_SHOWN_METRICS = (
    "consensus_distance", "precision_", "recall_", "f1_", "auc", "rmse", "mae", "r2", "perplexity", "epsilon", "gradient_norm", "sharpness",
    "gradient_dissimilarity",
)


class Run:
    """
    The results in a run directory. `run["test_accuracy"]` returns one column of `metrics`, or raises KeyError. In a notebook, a run displays as
    a table and a figure.
    """

    def __init__(self, path: AnyPath) -> None:
        self.path = Path(path)
        """The run directory."""
        self._definitions: Mapping[str, Any] = {}
        _require_run(self.path, "manifest.json", "metrics.csv")
        self.manifest: Dict[str, Any] = json.loads((self.path / "manifest.json").read_text(encoding="utf-8"))
        """The contents of manifest.json."""
        self.metrics: Dict[str, npt.NDArray[np.float64]] = {
            name: columns.parse_floats(cells) for name, cells in columns.read_texts(self.path / "metrics.csv").items() if name != "state_hash"
        }
        """The numeric columns of metrics.csv as arrays, ready for `pandas.DataFrame`. An empty cell is NaN."""

    def __getitem__(self, name: str) -> npt.NDArray[np.float64]:
        return self.metrics[name]

    def __repr__(self) -> str:
        return f"<Run {self.path}: {self.manifest['status']}, {len(self['round'])} rounds>"

    def _repr_html_(self) -> str:
        last = {name: values[np.isfinite(values)][-1:] for name, values in self.metrics.items() if _is_result(name)}
        rows = [("status", self.manifest["status"]), ("rounds", str(len(self["round"])))]
        rows += [(name, f"{values[0]:.4g}") for name, values in last.items() if len(values)]
        findings = display.render_list([finding["text"] for finding in self.findings])
        return display.table(str(self.path), rows) + findings + display.figure(self.path / "curves.svg", "Learning curves")

    @property
    def findings(self) -> List[Dict[str, str]]:
        """
        What to know when reading the results, the most serious first. Each finding has a `text`, a `topic` such as "label_leak", and a
        `severity`, which is "misleading", "warning" or "advice".
        """
        earlier = [dict(severity="advice", topic="unknown", text=text) for text in self.manifest.get("observations", [])]
        return list(self.manifest.get("findings", earlier))

    @property
    def hash(self) -> str:
        """The SHA-256 of the final parameters. Runs with equal hashes have bit-identical models."""
        final: str = self.manifest["hashes"]["final"]
        return final

    @property
    def config(self) -> Dict[str, Any]:
        """The keys of experiment.yaml as nested dicts, with defaults and tuned values. Paths are relative to the run directory."""
        file = self.path / "experiment.yaml"
        return project_paths.expand_paths(resolved_file.read_experiment(file), Path.cwd(), file)

    @property
    def clients(self) -> Dict[str, npt.NDArray[Any]]:
        """The columns of clients.csv as arrays, ready for `pandas.DataFrame`: each client's samples per class, participation and bytes."""
        path = self.path / "clients.csv"
        if not path.exists():
            raise FileNotFoundError(
                f"{path} is missing, and the run is {self.manifest['status']}; complete it with starling.resume, or use starling.partition")
        return columns.read_clients(path)

    @property
    def events(self) -> Dict[str, npt.NDArray[Any]]:
        """The arrays of events.npz, each with one entry per aggregated update. Empty for runs without simulated time."""
        path = self.path / "events.npz"
        if not path.exists():
            return {}
        with np.load(path) as arrays:
            return dict(arrays)

    @property
    def parameters(self) -> Dict[str, npt.NDArray[Any]]:
        """The entries of the trained model's state dict as NumPy arrays, keyed by their PyTorch names. Parameters are float32."""
        return tensors.read_arrays(self.path / "model.safetensors")

    @property
    def best_parameters(self) -> Dict[str, npt.NDArray[Any]]:
        """Like `parameters`, for the round that `output.best` has selected. Raises ValueError if the run has no such model."""
        return tensors.read_arrays(self._locate_model(best=True))

    def state_dict(self, *, best: bool = False) -> Dict[str, Tensor]:
        """
        Return the trained model as tensors for `load_state_dict`, including buffers and every name of a tied weight. For a task, this
        creates the model, to add its frozen tensors. With `best`, it is the model that `output.best` has selected, and not the last one.

        Raises ValueError if the run has normalised a table, because the tensors alone would then give wrong predictions. Use `model`.
        """
        file = self._locate_model(best)
        if self.manifest.get("normalisation") and self.config["data"]["source"] in ("csv", "parquet"):
            raise ValueError(
                f"{self.path} has normalised its table, so a module with only these tensors would misread raw rows; use run.model(), or "
                "run.model(module) for a built-in model. To normalise the rows yourself, take the tensors from run.parameters"
            )
        is_task = json.loads(tensors.metadata(file).get("python_model", "{}")).get("task")
        return dict(self.model(best=best).state_dict()) if is_task else tensors.read(file)

    def model(self, kind: Optional[Callable[..., Any]] = None, *, best: bool = False) -> nn.Module:
        """
        Return the trained module of a Python model or task, in evaluation mode. It takes raw features, and applies the run's
        `data.normalise` itself, also to the targets of a regression. Only `predict` also encodes categories and missing values.

        `kind` is the class or function that `model.kind` names. By default, it is the one that was passed to `run`, or else it is imported
        from the copy of the plug-in in the run directory, which executes that file. For a built-in model, pass an equivalent module, of
        which you get a trained copy. Raises ValueError if that is missing, or if a task's frozen tensors are not those of the run. `best`
        is as in `state_dict`.
        """
        from ._launcher import trained

        file = self._locate_model(best)
        if "python_model" not in tensors.metadata(file):
            return trained.load_built_in(file, kind)
        return trained.load(file, self.manifest, kind, self._definitions)

    def predict(self, data: AnyPath, *, plug_in: Optional[AnyPath] = None, best: bool = False) -> Dict[str, npt.NDArray[Any]]:
        """
        Apply the trained model to new samples, which are first prepared as the training data was. Notes are shown on standard error.

        Args:
            data: A CSV, Parquet or NPZ file, an image, or a directory or zip archive of images.
            plug_in: The file that defines a module that ran in Python. By default, the copy in the run directory is executed.
            best: Apply the model that `output.best` has selected, and not the last one.

        Returns:
            The columns of `starling predict`, ready for `pandas.DataFrame`: `file` for images, and then `label` and each
            `probability_CLASS`, or `value`. Labels are numbers if all classes are. An unusable sample has NaN, or None for a text label.

        Raises:
            RuntimeError: The samples do not fit the model, or it is a task or a language model. The message contains the reason.
        """
        if not isinstance(data, (str, os.PathLike)):
            raise TypeError(f"data: expected a path, not a {type(data).__name__}; save the samples with DataFrame.to_csv or numpy.savez")
        file = self._locate_model(best)
        program = []
        if plug_in is not None:
            program = [os.fspath(plug_in)]
        elif "python_model" in tensors.metadata(file) and self.config["model"].get("cpu_backend") != "native":
            program = _find_stored_plug_in(self.path)
        lines: List[str] = []
        command.call(["predict", *program, os.path.abspath(file), os.path.abspath(data)], lines.append)
        return predictions.parse_lines(lines)

    def _locate_model(self, best: bool) -> Path:
        if best and "best" not in self.manifest:
            raise ValueError(f"{self.path} has no best model; it needs a finished run with a key such as output.best: test_accuracy")
        return self.path / ("best.safetensors" if best else "model.safetensors")


def load(path: AnyPath) -> Run:
    """Load the results from a run directory, such as `runs/NAME/ID`. Raises FileNotFoundError if it lacks manifest.json or metrics.csv."""
    return Run(path)


def run(
    experiment: Union[AnyPath, Mapping[str, Any], None] = None, *, out: AnyPath = "runs",
    server: Union[str, Sequence[str], None] = None, token_file: Optional[AnyPath] = None,
    on_round: Optional[Callable[[Dict[str, Any]], object]] = None, plug_in: Optional[AnyPath] = None, **keys: Any,
) -> Run:
    """
    Run an experiment file and return its results. Progress is shown on standard error.

    Example: run("a.yaml", rounds=5, model={"kind": Net})

    Args:
        experiment: The path of the experiment file, or its keys as a dict. Omit it if `keys` is the whole experiment.
        out: The directory under which the run directory is created.
        server: Run on this server, such as "http://127.0.0.1:5080", and download the results. It may be a list of addresses of one
            cluster. By default, the experiment runs on this machine.
        token_file: A file with the token for `server`. By default, the token is read from $STARLING_TOKEN, if that is set.
        on_round: Called in this process after each round, with a dict of the numbers that the round has in metrics.csv. If it raises an
            exception, a local run stops with a checkpoint, and the exception propagates.
        plug_in: A file that defines or imports all classes that the experiment names, as on the command line.
        keys: Overrides for keys of the experiment file. You can pass a class or function from any of your modules in place of its
            name. Those of a notebook need the package cloudpickle. Values may contain NumPy numbers.

    Raises:
        RuntimeError: The run failed. The message contains the reason.
        TypeError: A value cannot be written to an experiment file, for example an instance of a module, or `keys` has `seeds`.
        ValueError: Two classes have the same name, workers cannot import one, or `token_file` is given without `server`.
    """
    remote = server_options(server, token_file)
    if "seeds" in keys:
        raise TypeError("seeds: starling.run makes one run; call it with each seed=…, or use starling.study(arms, seeds=…)")
    definitions, progress = Definitions(plug_in), Progress(on_round)
    with _pass_experiment(experiment, keys, definitions) as arguments:
        command.call(["run", *arguments, "--out", os.fspath(out), *remote, "--json"], progress.show, definitions.environment)
    result = Run(progress.directory)
    result._definitions = definitions.by_name
    return result


def resume(
    path: AnyPath, rounds: Optional[int] = None, *, plug_in: Optional[AnyPath] = None,
    on_round: Optional[Callable[[Dict[str, Any]], object]] = None,
) -> Run:
    """
    Resume a local run from its checkpoint, and return its results. They are bit-identical to those of an uninterrupted run.

    Args:
        path: The run directory.
        rounds: Extend the run to this total number of rounds.
        plug_in: The file with the run's classes. By default, the copy in the run directory is executed, so resume only runs that you trust.
        on_round: Called for each round after the checkpoint, as in `run`.

    Raises:
        FileNotFoundError: `path` is not a run directory.
        RuntimeError: The run failed, or cannot be extended. The message contains the reason.
    """
    directory = Path(path)
    _require_run(directory, "manifest.json")
    program = _find_stored_plug_in(directory) if plug_in is None else [os.fspath(plug_in)]
    options = [] if rounds is None else [f"--rounds={rounds}"]
    command.call(["resume", *program, *_find_stored_module(directory), os.fspath(path), *options, "--json"], Progress(on_round).show)
    return Run(path)


def partition(
    experiment: Union[AnyPath, Mapping[str, Any], None] = None, *, plug_in: Optional[AnyPath] = None, **keys: Any,
) -> Dict[str, npt.NDArray[Any]]:
    """
    Return how an experiment partitions its data across clients, without training. The arguments and exceptions are those of `run`.

    Returns:
        Columns with one entry per client, ready for `pandas.DataFrame`: `client` and `samples`. Data with class labels add `classes` (how
        many the client has), `distance` (the total variation distance from the global label distribution) and the counts `class_0`, `class_1`, ….
    """
    definitions = Definitions(plug_in)
    lines: List[str] = []
    with _pass_experiment(experiment, keys, definitions) as arguments:
        command.call(["data", "show", *arguments, "--json"], lines.append, definitions.environment)
    summary, *clients = filter(None, map(parse_event, lines))
    for note in summary["notes"]:
        print(note, file=sys.stderr)
    return columns.tabulate_partition(clients)


def join(
    server: Union[str, Sequence[str]], kind: Optional[Callable[..., Any]] = None, *, client: int, state: AnyPath,
    data: Union[AnyPath, Dataset[Any], None] = None, experiment: str = "", token_file: Optional[AnyPath] = None, secure: Optional[int] = None,
    device: Optional[str] = None, test_data: Union[AnyPath, Dataset[Any], None] = None, evaluate: bool = False, label: Optional[str] = None,
    follow: bool = False, share_errors: bool = False, retry_seconds: Optional[int] = None, allow: Optional[AnyPath] = None,
    dry_run: bool = False,
) -> str:
    """
    Join a server's experiment as an external client, and train until it ends. The samples are never sent to the server.

    Args:
        server: The server's address, such as "http://127.0.0.1:5080", or several addresses of one cluster. If a connection fails, the
            client tries the next address.
        kind: Your model, task, client or algorithm class, if the experiment uses one. Its file must define or import any others.
            Its options come from the experiment, so pass the site's own values, such as a path, in environment variables.
        client: This client's ID, starting at 0.
        data: This client's samples: a PyTorch Dataset of pairs (x, y), an .npz file with arrays X and y, or a .csv file with a "label" column.
            Omit it for a task or a `Client`, which trains on all of its `data(True)`.
        state: A directory for the client's state between rounds. If it is lost, the client cannot resume.
        experiment: The experiment's ID. By default, the client joins the only experiment that is waiting for clients.
        token_file: A file with this client's authentication token. By default, the token is read from $STARLING_TOKEN, if that is set.
        secure: Take part only in secure aggregation over at least this many clients (3 to 151), counting this one.
            By default, the experiment decides.
        device: Where to train: "cpu", "cuda" or "cuda:N". By default, a Python model trains on the CPU.
        test_data: This client's test samples, in the same forms as `data`. The server receives their number and the model's mean metrics.
        evaluate: For a task or a `Client`, evaluate on its `data(False)`.
        label: The label column of the .csv files. By default, it has the name that the experiment uses, or "label".
        follow: Take part in all experiments of the server, one after another. This trusts every administrator of the server.
        share_errors: Send the text of exceptions to the server, although it may quote samples. By default, only their type is sent.
        retry_seconds: How long to wait for the server, or for an experiment. The default is 300, and with `follow` there is no limit.
        allow: A YAML file with the allowed values of some keys. The client declines other experiments before it reads its samples.
        dry_run: Check the samples against the experiment without taking part, and return the text of the experiment file.

    Returns:
        The SHA-256 of the final parameters. With `follow`, that of the last complete experiment, or "" if there was none.
        With `federation.share_model`, the model is in `STATE/EXPERIMENT-CLIENT/model.safetensors`.

    Raises:
        RuntimeError: The server rejected the client, or the experiment did not complete. The message contains the reason.
    """
    from ._plugin import site_options     # keeps `import starling` small

    line = [*server_options(server, token_file), "--client-id", str(client), "--state", os.fspath(state)]
    if experiment:
        line += ["--experiment", experiment]
    for option, value in {"--secure": secure, "--device": device, "--label": label, "--retry-seconds": retry_seconds}.items():
        if value is not None:
            line += [option, str(value)]
    if allow is not None:
        line += ["--allow", os.fspath(allow)]
    flags = {"--evaluate": evaluate, "--follow": follow, "--share-errors": share_errors, "--dry-run": dry_run}
    line += [flag for flag, is_set in flags.items() if is_set]
    definitions = Definitions()
    definitions.plain("kind", kind)
    with definitions.plug_in() as program, _stored("--data", data) as samples_option, _stored("--test-data", test_data) as test_option:
        output: List[str] = []
        variables = {**definitions.environment, site_options.VARIABLE: site_options.describe(kind)}
        command.call(["join", *program, *samples_option, *test_option, *line], output.append, variables)
    if dry_run:
        return "".join(output)
    words = "".join(output).split()
    return words[-1] if words else ""


def server_options(server: Union[str, Sequence[str], None], token_file: Optional[AnyPath]) -> List[str]:
    """Return the command-line options that select a server. There are none for a local run."""
    if server is None:
        if token_file is not None:
            raise ValueError('token_file: a token is used only with a server; add server="https://HOST:5080"')
        return []
    if isinstance(server, Mapping):
        raise TypeError('server: give an address, such as "http://127.0.0.1:5080", or a list of addresses')
    options = ["--server", server if isinstance(server, str) else ",".join(server)]
    if token_file is not None:
        options += ["--token-file", os.fspath(token_file)]
    return options


def _is_result(column: str) -> bool:
    return column.endswith(("_loss", "_accuracy")) or "test_" in column or column.startswith(_SHOWN_METRICS)


def _require_run(path: Path, *files: str) -> None:
    missing = [name for name in files if not (path / name).exists()]
    if missing and (path / "study.json").exists():
        raise FileNotFoundError(f"{path} is a study, not a run; open it with starling.Study({str(path)!r}), or repeat its call to resume it")
    if missing:
        raise FileNotFoundError(f"{path / missing[0]} does not exist; give the directory of a run that has started, such as runs/NAME/ID")


def _find_stored_plug_in(directory: Path) -> List[str]:
    program = json.loads((directory / "manifest.json").read_text(encoding="utf-8")).get("program")
    if not program or program.get("is_unused"):
        return []
    copy = directory / "inputs" / program["name"]
    return [str(copy)] if copy.exists() else []


def _find_stored_module(directory: Path) -> List[str]:
    text = (directory / "experiment.yaml").read_text(encoding="utf-8")
    module = re.search(r'^model:\n  kind: torchscript\n(?:  .*\n)*?  path: "?(inputs/[^"\n]+)', text, re.MULTILINE)
    return [] if module is None else [str(directory / module[1])]


@contextmanager
def _pass_experiment(experiment: Union[AnyPath, Mapping[str, Any], None], keys: Dict[str, Any], definitions: Definitions) -> Iterator[List[str]]:
    """Yield the plug-in, the experiment file and the overrides as arguments of the engine."""
    file: ContextManager[str]
    if isinstance(experiment, (str, os.PathLike)):
        file = nullcontext(os.fspath(experiment))
    else:
        file = temporary.create_empty_experiment()
        keys = {"name": "experiment", **(experiment or {}), **keys}
    sets = [f"--set={key}={json.dumps(definitions.plain(key, value))}" for key, value in keys.items()]
    with definitions.plug_in() as program, file as path:
        yield [*program, path, *sets]


@contextmanager
def _stored(option: str, data: Union[AnyPath, Dataset[Any], None]) -> Iterator[List[str]]:
    if data is None or isinstance(data, (str, os.PathLike)):
        yield [] if data is None else [option, os.fspath(data)]
        return
    from ._data import samples     # keeps `import starling` small

    with tempfile.TemporaryDirectory() as folder:
        with open(Path(folder, "samples.npz"), "wb") as file:
            arrays = samples.write(file, {"": (data, None)})
        for note in samples.notes_on(type(data).__name__, arrays, {"": (data, None)}):
            warnings.warn(note)
        yield [option, file.name]
