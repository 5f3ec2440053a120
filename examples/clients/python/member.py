"""The client side of an experiment. It persists across connections."""

import dataclasses
import hashlib
import importlib.util
from pathlib import Path

import numpy as np
import torch
import yaml

import algorithms
import federation_pb2 as wire
import models
import samples
import states
import training


class NotFinite(ArithmeticError):
    """A vector is infinite or NaN. The message quotes no sample, so the server may see it."""


class Member:
    """Holds this client's experiment configuration and state, and does its work.

    experiment: the experiment ID, or an empty string for the only experiment that is waiting for clients.
    options: the parsed command line.
    skipped: with --follow, the experiments to pass over.
    """

    kernel_signature = f"pytorch {torch.__version__} cpu"
    can_mask = importlib.util.find_spec("cryptography") is not None

    def __init__(self, experiment, options, skipped=()):
        self.experiment, self.client, self.least = experiment, options.client_id, options.secure or 0
        self.options = options
        self.skipped = skipped
        self.secure = None  # a SecurePart if the experiment uses secure aggregation
        self.column_hashes = b""
        self._test = None
        self._states = None
        self._trainer = None
        self.download = None  # the part of the latest request's message that has been received

    @property
    def sample_count(self):
        return len(self._trainer.x)

    def enter(self, welcome, report):
        """Prepares the model, the algorithm and the client state. Raises ValueError if this client cannot take part."""
        if self._trainer is None:
            self.experiment = welcome.experiment
            self._open_states()
            configuration = yaml.safe_load(welcome.configuration)
            is_secure = bool(configuration.get("secure_aggregation"))
            if self.least and not is_secure:
                raise ValueError("the experiment has no secure_aggregation section, so the server would see this client's updates")
            self._algorithm = algorithms.of(configuration)
            if is_secure and self.options.test_data:
                raise ValueError("the experiment uses secure_aggregation, but metrics are not masked; join without --test-data")
            reader = samples.Reader(welcome, configuration, self.options.label, report)
            x, y = reader.read(self.options.data)
            self._test = reader.read(self.options.test_data) if self.options.test_data else None
            self.column_hashes = reader.column_hashes
            self._trainer = training.Trainer(models.build(configuration), x, y, configuration)
            if is_secure:
                from secure import SecurePart  # imported here because only secure aggregation needs the cryptography package
                self.secure = SecurePart(welcome, configuration, self.sample_count, self.least or 3, self._states)
        if welcome.initial.length != self.message_bytes:
            raise ValueError(f"the experiment's model has {welcome.initial.length // 4} parameters, but this client's has {self._trainer.dim}")

    @property
    def message_bytes(self):
        """The length of a message in bytes. Without compression, every message is one float32 vector."""
        return 4 * self._trainer.dim

    def has_state_for(self, order):
        return not self._algorithm.initial or order.state_round == 0 or self._states.find(order.state_round) is not None

    def kept_for(self, order):
        """Returns the stored reply if this request has already been completed; otherwise None."""
        kept = self._states.find(order.round)
        return self._reply(order, kept) if kept and kept.order == _identity(order) else None

    def do(self, order, message, work):
        """Does the requested work, stores the result and returns the reply."""
        if self.secure and self.secure.is_phase(order):
            return states.Kept("", (), self.secure.answer(order, message), 0)
        self._states.forget_all_but(order.state_round, order.round)
        delta = self._trainer.update(_finite(message, "the broadcast"), order.round, self.client, work)
        upload, state = self._algorithm.upload(self._state_of(order.state_round), delta, order.round)
        kept = states.Kept(_identity(order), state, _bytes(upload), work.steps)
        self._states.keep(order.round, kept)
        return self._reply(order, kept)

    def evaluate(self, message: bytes) -> wire.SiteEvaluation:
        """Returns the metrics of the server's model on the test samples."""
        x, y = self._test
        means = self._trainer.evaluate(_finite(message, "the model"), x, y)
        return wire.SiteEvaluation(samples=len(x), metrics=[wire.SiteMetric(name=name, value=value) for name, value in means.items()])

    def save_model(self, content: bytes) -> Path:
        """Stores the final model, and returns its path."""
        self._open_states()
        return self._states.save_model(content)

    def close(self) -> None:
        if self._states:
            self._states.lock.close()

    def _open_states(self) -> None:
        self._states = self._states or states.StateFolder(self.options.state, self.experiment, self.client)
        if self.options.follow:
            (self._states.path / states.FOLLOWING).touch()

    def _reply(self, order, kept):
        return dataclasses.replace(kept, message=self.secure.keys(order, kept.message)) if self.secure else kept

    def _state_of(self, round):
        return self._states.find(round).state if round and self._algorithm.initial else self._algorithm.initial


def _identity(order):
    return hashlib.sha256(f"{order.round} {order.state_round} {order.message.sha256.hex()}".encode()).hexdigest()


def _finite(message, what):
    vector = np.frombuffer(message, "<f4").astype(np.float32)
    if not np.isfinite(vector).all():
        raise NotFinite(f"{what} contains a value that is infinite or NaN")
    return vector


def _bytes(upload):
    message = upload.astype("<f4").tobytes()
    _finite(message, "training has diverged: the update")
    return message
