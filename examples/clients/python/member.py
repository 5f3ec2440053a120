"""The client's half of an experiment. It outlives connections."""

import dataclasses
import hashlib
import importlib.util

import numpy as np
import torch
import yaml

import algorithms
import models
import samples
import states
import training


class Member:
    """What this client knows of the experiment, its state and its work.

    experiment: the experiment's name, empty for the only one that waits for clients. client: its number there.
    x, y: the samples. folder: where states are kept.
    least: it takes part in secure sums of at least so many clients, and in nothing else; 0: in what the experiment says.
    """

    kernel_signature = f"pytorch {torch.__version__} cpu"
    can_mask = importlib.util.find_spec("cryptography") is not None

    def __init__(self, experiment, client, x, y, folder, least=0):
        self.experiment, self.client, self.least = experiment, client, least
        self.secure = None  # its part in secure sums, where the experiment has them
        self._samples, self._folder = (x, y), folder
        self._trainer = None
        self.download = None  # what has arrived of the newest order's message

    @property
    def sample_count(self):
        return len(self._samples[0])

    def enter(self, welcome):
        """Makes model, algorithm and state ready; a ValueError says why that cannot be."""
        if self._trainer is None:
            configuration = yaml.safe_load(welcome.configuration)
            is_secure = bool(configuration.get("secure_aggregation"))
            if self.least and not is_secure:
                raise ValueError("the experiment has no section secure_aggregation, so its server would see this client's updates")
            self._algorithm = algorithms.of(configuration)
            x, y = samples.fit(*self._samples, configuration)
            self._trainer = training.Trainer(models.build(configuration), x, y, configuration)
            self._states = states.StateFolder(self._folder, welcome.experiment, self.client)
            self.experiment = welcome.experiment
            if is_secure:
                from secure import SecurePart  # other experiments do without its library
                self.secure = SecurePart(welcome, configuration, self.sample_count, self.least or 3, self._states)
        if welcome.initial.length != self.message_bytes:
            raise ValueError(f"the experiment's model has {welcome.initial.length // 4} parameters, this client's {self._trainer.dim}")

    @property
    def message_bytes(self):
        """Length of every vector: without compression, messages are nothing else."""
        return 4 * self._trainer.dim

    def has_state_for(self, order):
        return not self._algorithm.initial or order.state_round == 0 or self._states.find(order.state_round) is not None

    def kept_for(self, order):
        """The reply to an order that was done before, or None."""
        kept = self._states.find(order.round)
        return self._reply(order, kept) if kept and kept.order == _identity(order) else None

    def do(self, order, message, work):
        """Does what is ordered, and keeps it; gives the reply."""
        if self.secure and self.secure.is_phase(order):
            return states.Kept("", (), self.secure.answer(order, message), 0)
        self._states.forget_all_but(order.state_round, order.round)
        delta = self._trainer.update(_finite(message, "the broadcast"), order.round, self.client, work)
        upload, state = self._algorithm.upload(self._state_of(order.state_round), delta, order.round)
        kept = states.Kept(_identity(order), state, _bytes(upload), work.steps)
        self._states.keep(order.round, kept)
        return self._reply(order, kept)

    def _reply(self, order, kept):
        return dataclasses.replace(kept, message=self.secure.keys(order, kept.message)) if self.secure else kept

    def _state_of(self, round):
        return self._states.find(round).state if round and self._algorithm.initial else self._algorithm.initial


def _identity(order):
    return hashlib.sha256(f"{order.round} {order.state_round} {order.message.sha256.hex()}".encode()).hexdigest()


def _finite(message, what):
    vector = np.frombuffer(message, "<f4").astype(np.float32)
    if not np.isfinite(vector).all():
        raise ArithmeticError(f"{what} holds a number that is infinite or NaN")
    return vector


def _bytes(upload):
    message = upload.astype("<f4").tobytes()
    _finite(message, "the update, which has diverged,")
    return message
