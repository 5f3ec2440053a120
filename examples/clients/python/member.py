"""The client side of an experiment. It persists across connections."""

import dataclasses
import hashlib
import importlib.util
from pathlib import Path
from typing import Any, Callable, Dict

import numpy as np
import torch
import yaml

import algorithms
import federation_pb2 as wire
import models
import samples
import states
import summaries
import training

# The supported `later_keys`: newer keys that change a client's work. If the experiment uses others, the server rejects this client.
KNOWN = {"data.normalise", "data.augment", "secure_aggregation"}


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
        self.ready = None  # the answer to Welcome
        self._metrics = set()
        self._test = None
        self._states = None
        self._trainer = None
        self.download = None  # the part of the latest request's message that has been received

    def enter(self, welcome: wire.Welcome, report: Callable[[str], None]) -> None:
        """Sets `ready`, and unless only statistics are requested, prepares for training. Raises ValueError if this client cannot take part."""
        if self._trainer is None:
            self.experiment = welcome.experiment
            self._open_states()
            self._states.save_experiment(welcome)
            self._prepare(welcome, yaml.safe_load(welcome.configuration), report)
        if self._trainer and welcome.initial.length != self.message_bytes:
            raise ValueError(f"the experiment's model has {welcome.initial.length // 4} parameters, but this client's has {self._trainer.dim}")

    def _prepare(self, welcome: wire.Welcome, configuration: Dict[str, Any], report: Callable[[str], None]) -> None:
        is_secure = bool(configuration.get("secure_aggregation"))
        self._check_masks(is_secure and not welcome.HasField("statistics"))
        self._algorithm = algorithms.of(configuration)
        reader = samples.Reader(welcome, configuration, self.options.label, report)
        x, y = reader.read(self.options.data)
        self._test = reader.read(self.options.test_data) if self.options.test_data else None
        self._metrics = set(welcome.metrics)
        self.ready = wire.Ready(
            samples=len(x), kernel_signature=self.kernel_signature, least_sum=self.least, evaluates=bool(self._test),
            later_keys=sorted(KNOWN.intersection(welcome.later_keys)), column_hashes=reader.column_hashes)
        if self._states.record_hashes(reader.hashes):
            report("note: the samples differ from those with which this client last joined the experiment")
        self.ready.train_hash = self._states.hash_with_secret(reader.hashes[0])
        self.ready.test_hash = self._states.hash_with_secret(reader.hashes[1]) if self._test else b""
        if welcome.HasField("statistics"):
            self.ready.statistics.CopyFrom(summaries.compute_statistics(welcome.statistics, configuration["data"], x.numpy(), y.numpy()))
            return

        self._trainer = training.Trainer(models.build(configuration), x, y, configuration)
        if is_secure:
            from secure import SecurePart  # imported here because only secure aggregation needs the cryptography package
            self.secure = SecurePart(welcome, configuration, len(x), self.least or 3, self._states)

    def _check_masks(self, is_secure: bool) -> None:
        reason = "REASON_SECURE_AGGREGATION"
        if self.least and not is_secure:
            raise samples.Unfit(reason, "the experiment has no secure_aggregation section, so the server would see this client's updates")
        if is_secure and self.options.test_data:
            raise samples.Unfit(reason, "the experiment uses secure_aggregation, but metrics are not masked; join without --test-data")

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
        outputs = self._trainer.predict(_finite(message, "the model"), x)
        counts, own = summaries.count_results(self._metrics, outputs.double().numpy(), y.numpy())
        metrics = [wire.SiteMetric(name=name, value=value) for name, value in {**self._trainer.evaluate(outputs, y), **own}.items()]
        return wire.SiteEvaluation(samples=len(x), metrics=metrics, counts=counts)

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
