"""Secure aggregation for a client: quantizes its update to integers, and keeps its keys across connections."""

import math
from typing import Any, Dict, Optional

import numpy as np

import federation_pb2 as wire
from blobs import Refused
from masking import ENTRY, MOST_HOLDERS, Integers, SecureSum, Terms
from states import StateFolder

PHASES = (wire.Order.KIND_SHARE, wire.Order.KIND_MASK, wire.Order.KIND_UNMASK)
LONGEST_ORDER = 36 + ENTRY * MOST_HOLDERS  # bytes


class SecurePart:
    """The client's role in secure aggregation. `least` is the minimum number of clients that it requires; `samples` is its sample count."""

    def __init__(self, welcome: Any, configuration: Dict[str, Any], samples: int, least: int, states: StateFolder) -> None:
        section = configuration["secure_aggregation"]
        self._experiment, self._client, self._least, self._states = welcome.experiment, welcome.client, least, states
        self._seed, self._bits = configuration["seed"], section["bits"]
        is_weighted = configuration["algorithm"].get("weighting") == "samples"
        self._weight = samples if is_weighted else 1
        participants = configuration["participation"].get("count") or welcome.clients
        own_bits = min(24, self._bits - 1 - _ceiling_log(participants))
        self._most = 2 ** own_bits - 1
        self._exponent = _ceiling_log(float(section["range"])) + _ceiling_log(section["max_samples"] if is_weighted else 1) - own_bits
        self._sum: Optional[SecureSum] = None

    def keys(self, order: Any, upload: bytes) -> bytes:
        """Returns the reply to the local training that produced `upload`: the public keys of this attempt, which are generated if needed."""
        terms = Terms(self._experiment, order.round, order.attempt, self._bits, self._exponent, order.message.sha256)
        if self._sum is None or self._sum.terms != terms or self._sum.is_over:
            self._sum = SecureSum(terms, self._client, self._least, lambda: self._integers(terms.round, upload))
        return self._sum.keys

    @staticmethod
    def is_phase(order: Any) -> bool:
        return order.kind in PHASES and order.message.length <= LONGEST_ORDER

    def answer(self, order: Any, message: bytes) -> bytes:
        """Returns the reply to a SHARE, MASK or UNMASK request."""
        if self._sum is None or (self._sum.terms.round, self._sum.terms.attempt) != (order.round, order.attempt):
            raise Refused("it has no keys for this attempt, for example because it was restarted")
        return self._sum.answer(PHASES.index(order.kind), message)

    def _integers(self, round: int, upload: bytes) -> Integers:
        if not self._states.note_masked(round):
            raise Refused(f"it has already sent a masked update for round {round} or a later round, and will not send another")
        steps = np.ldexp(np.frombuffer(upload, "<f4").astype(np.float64) * self._weight, -self._exponent)
        rounded = np.floor(steps + np.random.default_rng([self._seed % 2 ** 64, self._client, round, 40]).random(len(steps)))
        numbers = [self._weight * 2 ** 20, np.count_nonzero(np.abs(rounded) > self._most)]
        return np.array(numbers, "<i8"), rounded.clip(-self._most, self._most).astype(f"<i{self._bits // 8}")


def _ceiling_log(number: float) -> int:
    fraction, exponent = math.frexp(number)
    return exponent - (fraction == 0.5)
