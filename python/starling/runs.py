"""Run experiments with the engine and read their results."""

from __future__ import annotations

import csv
import inspect
import json
import os
import shlex
import subprocess
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any, Dict, Iterator, Optional, Set, Union

import numpy as np
import numpy.typing as npt

from . import engine, samples

if TYPE_CHECKING:
    from torch.utils.data import Dataset

AnyPath = Union[str, "os.PathLike[str]"]


class Run:
    """The results in a run directory. `metrics` maps the columns of metrics.csv to arrays, and can be passed to pandas.DataFrame."""

    def __init__(self, path: AnyPath) -> None:
        self.path = Path(path)
        self.manifest: Dict[str, Any] = json.loads((self.path / "manifest.json").read_text(encoding="utf-8"))
        with open(self.path / "metrics.csv", newline="", encoding="utf-8") as file:
            rows = list(csv.reader(file))
        columns = zip(*rows[1:]) if len(rows) > 1 else ([] for _ in rows[0])
        self.metrics: Dict[str, npt.NDArray[np.float64]] = {
            name: np.array([float(value) if value else np.nan for value in column], dtype=np.float64)
            for name, column in zip(rows[0], columns)
            if name != "state_hash"
        }

    def __getitem__(self, name: str) -> npt.NDArray[np.float64]:
        return self.metrics[name]

    def __repr__(self) -> str:
        return f"<Run {self.path}: {self.manifest['status']}, {len(self['round'])} rounds>"

    @property
    def hash(self) -> str:
        """The SHA-256 of the final parameters. Runs with equal hashes have bit-identical models."""
        final: str = self.manifest["hashes"]["final"]
        return final

    @property
    def events(self) -> Dict[str, npt.NDArray[Any]]:
        """The arrays of events.npz, each with one entry per aggregated update. Empty for runs without simulated time."""
        path = self.path / "events.npz"
        if not path.exists():
            return {}
        with np.load(path) as arrays:
            return dict(arrays)

    @property
    def parameters(self) -> Dict[str, npt.NDArray[np.float32]]:
        """The trained model's parameters, keyed by their PyTorch names."""
        with open(self.path / "model.safetensors", "rb") as file:
            head = json.loads(file.read(int.from_bytes(file.read(8), "little")))
            data = file.read()
        head.pop("__metadata__", None)
        return {
            name: np.frombuffer(data[slice(*tensor["data_offsets"])], "<f4").reshape(tensor["shape"])
            for name, tensor in head.items()
        }


def load(path: AnyPath) -> Run:
    """Load the results from a run directory, such as `runs/NAME/ID`."""
    return Run(path)


def run(experiment: AnyPath, *, out: AnyPath = "runs", **keys: Any) -> Run:
    """
    Run an experiment file and return its results.

    Example: run("a.yaml", rounds=5, model={"kind": Net})

    Args:
        experiment: The path of the experiment file.
        out: The directory under which the run directory is created.
        keys: Overrides for keys of the experiment file. You can pass one of your classes in place of its name, and its file is then loaded
            as the plug-in.

    Raises:
        RuntimeError: The run failed. The engine prints the reason to standard error.
        ValueError: The classes are not all defined in one file.
    """
    programs: Set[str] = set()
    sets = [f"--set={key}={json.dumps(_plain(value, programs))}" for key, value in keys.items()]
    if len(programs) > 1:
        raise ValueError(f"all classes of a run must be defined in one file, but these are in {', '.join(sorted(programs))}")
    return Run(_call("run", *programs, os.fspath(experiment), "--out", os.fspath(out), *sets, "--quiet").splitlines()[0])


def join(
    server: str, kind: Optional[type] = None, *, client: int, data: Union[AnyPath, Dataset[Any]], state: AnyPath, experiment: str = "",
    token_file: Optional[AnyPath] = None, secure: Optional[int] = None,
) -> str:
    """
    Join a server's experiment as an external client, and train until it ends. The samples are never sent to the server.

    Args:
        server: The server's address, such as "http://127.0.0.1:5080".
        kind: Your model or algorithm class. If the experiment uses both, define them in one file and pass either. Omit it if both are built in.
        client: This client's ID, starting at 0.
        data: This client's samples: a PyTorch Dataset of pairs (x, y), an .npz file with arrays X and y, or a .csv file with a "label" column.
        state: A directory for the client's state between rounds. If it is lost, the client cannot resume.
        experiment: The experiment's ID. By default, the client joins the only experiment that is waiting for clients.
        token_file: A file with this client's authentication token. By default, the token is read from $STARLING_TOKEN, if that is set.
        secure: Take part only in secure aggregation over at least this many clients (3 to 151). By default, the experiment decides.

    Returns:
        The SHA-256 of the final parameters.

    Raises:
        RuntimeError: The server rejected the client, or the experiment did not complete. The engine prints the reason to standard error.
    """
    line = ["--server", server, "--client-id", str(client), "--state", os.fspath(state)]
    if experiment:
        line += ["--experiment", experiment]
    if token_file is not None:
        line += ["--token-file", os.fspath(token_file)]
    if secure is not None:
        line += ["--secure", str(secure)]
    with _stored(data) as path:
        return _call("join", *([_file_of(kind)] if kind else []), "--data", path, *line).split()[-1]


@contextmanager
def _stored(data: Union[AnyPath, Dataset[Any]]) -> Iterator[str]:
    if isinstance(data, (str, os.PathLike)):
        yield os.fspath(data)
        return
    with tempfile.TemporaryDirectory() as folder:
        with open(Path(folder, "samples.npz"), "wb") as file:
            samples.write(file, data)
        yield file.name


# What the engine prints.
def _call(*arguments: str) -> str:
    if engine.IS_WORKER:
        raise RuntimeError('a plug-in must not start a run while it is being imported; put the call under if __name__ == "__main__":')
    line = [*engine.command(), *arguments]
    done = subprocess.run(line, env={**os.environ, "STARLING_PYTHON": sys.executable}, stdout=subprocess.PIPE, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"`starling {arguments[0]}` ended with exit code {done.returncode} (see the error above). Command: {shlex.join(line)}")
    return done.stdout


def _plain(value: Any, programs: Set[str]) -> Any:
    if isinstance(value, type):
        programs.add(_file_of(value))
        return value.__name__
    if isinstance(value, dict):
        return {key: _plain(item, programs) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_plain(item, programs) for item in value]
    return os.fspath(value) if isinstance(value, os.PathLike) else value


def _file_of(kind: type) -> str:
    try:
        return os.path.abspath(inspect.getfile(kind))
    except (OSError, TypeError):
        raise ValueError(
            f"{kind.__name__} must be defined in a file so that worker processes can import it (in a notebook, use %%writefile net.py)"
        ) from None
