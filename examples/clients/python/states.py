"""Stores client state on disk between rounds: the state after the last accepted reply, and after a reply that is still pending."""

import fcntl
import hashlib
import hmac
import json
import os
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Sequence
from zipfile import BadZipFile

import numpy as np

FOLLOWING = "following"  # an empty file that marks an experiment whose end a follower has not seen yet


@dataclass(frozen=True)
class Kept:
    """The stored result of a request."""

    order: str  # a hash of the inputs of the work
    state: tuple  # the client state after the work
    message: bytes  # the message of the reply
    steps: int


class StateFolder:
    """The state directory. It has one file per round, DIR/EXPERIMENT-CLIENT/ROUND.npz, which is written atomically."""

    def __init__(self, folder, experiment, client):
        if not re.fullmatch(r"[A-Za-z0-9_-][A-Za-z0-9._-]*", experiment):
            raise ValueError(f"the experiment ID {experiment!r} is not a valid directory name")
        self.path = Path(folder) / f"{experiment}-{client}"
        self._secret = Path(folder) / f".python-secret-{client}"
        self.path.mkdir(parents=True, exist_ok=True)
        self.lock = open(self.path / "lock", "w")
        try:
            fcntl.flock(self.lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise OSError(f"{self.path}: another process is running as client {client}") from None

    def find(self, round):
        """Returns the stored result of a round, or None if it is missing or damaged."""
        try:
            with np.load(self.path / f"{round}.npz", allow_pickle=False) as file:
                head = json.loads(str(file["head"]))
                return Kept(head["order"], tuple(head["state"]), file["message"].tobytes(), head["steps"])
        except (FileNotFoundError, ValueError, KeyError, EOFError, BadZipFile):
            return None

    def keep(self, round, kept):
        """Stores the result of a round. It is flushed to disk before the reply is sent."""
        temporary = self.path / "writing"
        with open(temporary, "wb") as file:
            head = json.dumps({"order": kept.order, "state": kept.state, "steps": kept.steps})
            np.savez(file, head=head, message=np.frombuffer(kept.message, np.uint8))
            file.flush()
            os.fsync(file.fileno())
        os.replace(temporary, self.path / f"{round}.npz")
        self._sync()

    def save_model(self, content: bytes) -> Path:
        return self._write(self.path / "model.safetensors", content)

    def save_experiment(self, welcome: Any) -> None:
        """Records what the server has asked for."""
        names = {"columns": list(welcome.columns), "label": welcome.label_column, "metrics": list(welcome.metrics), "submitter": welcome.submitter}
        self._write(self.path / "experiment.yaml", f"# {json.dumps(names)}\n{welcome.configuration}".encode())

    def record_hashes(self, hashes: Sequence[bytes]) -> bool:
        """Stores the hashes of the samples, and returns whether the client has joined with others before."""
        path = self.path / "samples.sha256"
        has_changed = path.exists() and path.read_bytes() != b"".join(hashes)
        self._write(path, b"".join(hashes))
        return has_changed

    def hash_with_secret(self, content: bytes) -> bytes:
        """Returns a value for Ready.train_hash. All experiments share the secret, so that their test samples can be compared."""
        with open(os.open(self._secret, os.O_RDWR | os.O_CREAT, 0o600), "r+b", buffering=0) as file:
            fcntl.flock(file, fcntl.LOCK_EX)  # another process may join another experiment at the same time
            secret = file.read()
            if len(secret) != 32:
                secret = os.urandom(32)
                file.truncate(0)
                os.pwrite(file.fileno(), secret, 0)
                os.fsync(file.fileno())
        return hashlib.sha256(secret).digest()[:8] + hmac.digest(secret, content, "sha256")

    def _write(self, path: Path, content: bytes) -> Path:
        temporary = self.path / "file.tmp"
        with open(temporary, "wb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
        return temporary.replace(path)

    def forget_all_but(self, *rounds):
        """Deletes states older than the committed one, and pending states whose replies were not accepted."""
        for path in self.path.glob("*.npz"):
            if int(path.stem) not in rounds:
                path.unlink()

    def note_masked(self, round: int) -> bool:
        """Records on disk that the masked update of a round is being sent. Returns False if one was sent for this round or a later one."""
        notes = list(self.path.glob("*.masked"))
        if any(int(note.stem) >= round for note in notes):
            return False
        (self.path / f"{round}.masked").touch()
        self._sync()
        for note in notes:
            note.unlink()
        return True

    def _sync(self):
        folder = os.open(self.path, os.O_RDONLY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)
