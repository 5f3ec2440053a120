"""Runs experiments with the engine, and reads what they leave."""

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
    """What a run has left in its directory. `metrics` has an array per column, as pandas.DataFrame takes them."""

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
        """What the final parameters hash to: equal hashes are equal bits."""
        final: str = self.manifest["hashes"]["final"]
        return final

    @property
    def events(self) -> Dict[str, npt.NDArray[Any]]:
        """One number per update that was added up, for each array of events.npz; empty for runs without simulated time."""
        path = self.path / "events.npz"
        if not path.exists():
            return {}
        with np.load(path) as arrays:
            return dict(arrays)

    @property
    def parameters(self) -> Dict[str, npt.NDArray[np.float32]]:
        """The trained model's parameters by PyTorch's names."""
        with open(self.path / "model.safetensors", "rb") as file:
            head = json.loads(file.read(int.from_bytes(file.read(8), "little")))
            data = file.read()
        head.pop("__metadata__", None)
        return {
            name: np.frombuffer(data[slice(*tensor["data_offsets"])], "<f4").reshape(tensor["shape"])
            for name, tensor in head.items()
        }


def load(path: AnyPath) -> Run:
    """The results in a run directory, `runs/NAME/ID`."""
    return Run(path)


def run(experiment: AnyPath, *, out: AnyPath = "runs", **keys: Any) -> Run:
    """
    Runs an experiment file. Keywords replace its keys: run("a.yaml", rounds=5, model={"kind": Net}). Where a word names a model or an
    algorithm of yours, the class itself may stand; its file goes with it. RuntimeError where the run fails; the reason is on the terminal.
    """
    programs: Set[str] = set()
    sets = [f"--set={key}={json.dumps(_plain(value, programs))}" for key, value in keys.items()]
    if len(programs) > 1:
        raise ValueError(f"the classes of a run stand in one file, and these are in {', '.join(sorted(programs))}")
    return Run(_call("run", *programs, os.fspath(experiment), "--out", os.fspath(out), *sets, "--quiet").splitlines()[0])


def join(
    server: str, kind: Optional[type] = None, *, client: int, data: Union[AnyPath, Dataset[Any]], state: AnyPath, experiment: str = "",
    token_file: Optional[AnyPath] = None, secure: Optional[int] = None,
) -> str:
    """
    Takes part in a server's experiment, with data that stay here, until it is over. Gives the SHA-256 of the final parameters.

    server: its address, such as "http://127.0.0.1:5080".
    kind: your class that is the experiment's model or algorithm; its file has both where both are yours. None: the engine has them.
    client: the number of this client, from 0.
    data: its samples: any Dataset of PyTorch, whose samples are pairs (x, y), or a file, .npz with X and y, or .csv with a column "label".
    state: a folder for what it keeps between rounds; who loses it cannot go on.
    experiment: the id; "" is the only one that waits for clients.
    token_file: a file with the token that the server gave to this client; None: it is in $STARLING_TOKEN, or the server asks for none.
    secure: takes part in secure sums of at least so many clients, 3 to 151, and in nothing else; None: does what the experiment says.

    RuntimeError where the experiment does not come to its end, or the server refuses the client; the reason is on the terminal.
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
        raise RuntimeError('this file computes for a run, and must begin none when it is loaded: put the call under if __name__ == "__main__":')
    line = [*engine.command(), *arguments]
    done = subprocess.run(line, env={**os.environ, "STARLING_PYTHON": sys.executable}, stdout=subprocess.PIPE, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"`starling {arguments[0]}` ended with exit code {done.returncode}, for the reason above: {shlex.join(line)}")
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
            f"{kind.__name__} is defined in no file, and other processes compute with it: write it to one (in a notebook: %%writefile net.py)"
        ) from None
