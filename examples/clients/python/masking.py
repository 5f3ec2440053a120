"""A client's end of one attempt at a secure sum, from the bytes of orders to those of replies: SecAgg+, Bell et al., CCS 2020.

Python cannot erase numbers, so secrets stay in this process's memory until it is used again.
"""

import hashlib
import secrets
import struct
from dataclasses import dataclass
from typing import Callable, Dict, List, Sequence, Tuple

import numpy as np
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from blobs import Refused

Q = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551  # the order of P-256
POINT, ENTRY, SEALED, NONCE = 65, 134, 80, bytes(12)
MOST_HOLDERS, MOST_CLIENTS = 151, 4096

Integers = Tuple[np.ndarray, np.ndarray]  # numbers as <i8, elements as <i4 or <i2


@dataclass(frozen=True)
class Terms:
    """What both ends know before the first message. model: SHA-256 of the broadcast."""

    experiment: str
    round: int
    attempt: int
    bits: int
    exponent: int
    model: bytes


class SecureSum:
    """Answers SHARE, MASK and UNMASK once and in turn, the same order again with the same bytes, and nothing more after anything else.

    least: it refuses where it sees that the sum will have fewer clients. update: gives the integers; called once, in MASK.
    """

    def __init__(self, terms: Terms, client: int, least: int, update: Callable[[], Integers]) -> None:
        self.terms, self.is_over = terms, False
        self._client, self._least, self._update = client, least, update
        self._answered: List[Tuple[bytes, bytes]] = []
        self._channel, self._mask_key = (ec.derive_private_key(_draw(), ec.SECP256R1()) for _ in range(2))
        self.keys = _point(self._channel) + _point(self._mask_key)

    def answer(self, turn: int, order: bytes) -> bytes:
        """The reply to SHARE (turn 0), MASK (1) or UNMASK (2)."""
        was_over, self.is_over = self.is_over, True
        _require(not was_over, "it has refused an order before")
        _require(turn <= len(self._answered), "a phase was ordered out of turn")
        if turn == len(self._answered):
            self._answered.append((order, (self._share, self._mask, self._unmask)[turn](order)))
        _require(self._answered[turn][0] == order, "a phase was ordered a second time, and otherwise than at first")
        self.is_over = False
        return self._answered[turn][1]

    def _share(self, order: bytes) -> bytes:
        self._read_roster(order)
        self._seed = _draw()
        polynomials = [
            [secret] + [_draw() for _ in range(self._threshold - 1)] for secret in (self._seed, self._mask_key.private_numbers().private_value)]
        pairs = {v: b"".join(_share_of(polynomial, v) for polynomial in polynomials) for v in self._holders}
        self._held = {self._client: pairs.pop(self._client)}
        self._agreed = {v: _agree(self._channel, self._holders[v][:POINT]) for v in pairs}
        sealed = (AESGCM(self._key(self._agreed[v], b"share", self._client, v)).encrypt(NONCE, pair, None) for v, pair in pairs.items())
        return hashlib.sha256(self._session + self._seed.to_bytes(32, "big")).digest() + b"".join(sealed)

    def _read_roster(self, order: bytes) -> None:
        n, roster, entries = int.from_bytes(order[:4], "little"), order[4:36], order[36:]
        m, terms = min(n, MOST_HOLDERS), self.terms
        _require(self._least <= n <= MOST_CLIENTS, f"the sum has {n} clients, and it asks for {self._least} to {MOST_CLIENTS}")
        _require(len(entries) == m * ENTRY, f"the order does not hold the keys of {m} clients")
        _require(m < n or hashlib.sha256(entries).digest() == roster, "the roster is not the hash of the keys")
        self._holders = _listed(entries, ENTRY)
        _require(self._holders.get(self._client) == self.keys, "the server does not list the keys that it gave")
        points = {keys[at:at + POINT] for keys in self._holders.values() for at in (0, POINT)}
        _require(len(points) == 2 * m, "the server lists a key twice")
        self._threshold = 2 * m // 3 + 1
        self._needed = max(self._threshold, self._least) if m == n else self._threshold
        name = terms.experiment.encode()
        numbers = struct.pack("<5Ii", terms.round, terms.attempt, n, self._threshold, terms.bits, terms.exponent)
        self._session = hashlib.sha256(b"starling-secagg-1" + struct.pack("<I", len(name)) + name + numbers + terms.model + roster).digest()

    def _mask(self, order: bytes) -> bytes:
        givers, unopened = _listed(order, 4 + SEALED), []
        _require(givers.keys() <= self._agreed.keys(), "the server lists a client that is no neighbour of it")
        _require(len(givers) + 1 >= self._needed, f"{len(givers) + 1} clients gave shares, and it asks for {self._needed}")
        for v, sealed in givers.items():
            try:
                self._held[v] = AESGCM(self._key(self._agreed[v], b"share", v, self._client)).decrypt(NONCE, sealed, None)
            except InvalidTag:
                unopened.append(v)
        if unopened:
            raise Refused(f"the shares of {len(unopened)} neighbours do not open", unopened)
        masks = [(self._key(self._seed.to_bytes(32, "big"), b"own", self._client), np.add)]
        for v in givers:
            key = self._key(_agree(self._mask_key, self._holders[v][POINT:]), b"mask", *sorted((self._client, v)))
            masks.append((key, np.add if v > self._client else np.subtract))
        arrays = self._update()
        for key, operation in masks:
            stream = Cipher(algorithms.AES(key), modes.CTR(bytes(16))).encryptor()
            for array in arrays:
                operation(array, np.frombuffer(stream.update(bytes(array.nbytes)), array.dtype), out=array)
        return b"".join(array.tobytes() for array in arrays)

    def _unmask(self, order: bytes) -> bytes:
        silent = _listed(order, 4).keys()
        _require(silent <= self._held.keys() - {self._client}, "the server calls a client silent that is no neighbour with shares")
        left = len(self._held) - len(silent)
        _require(left >= self._needed, f"{left} clients would be in the sum, and it asks for {self._needed}")
        return b"".join(pair[32:] if v in silent else pair[:32] for v, pair in sorted(self._held.items()))

    def _key(self, secret: bytes, use: bytes, *clients: int) -> bytes:
        return HKDF(hashes.SHA256(), 32, self._session, use + struct.pack(f"<{len(clients)}I", *clients)).derive(secret)


def _require(holds: bool, otherwise: str) -> None:
    if not holds:
        raise Refused(otherwise)


def _draw() -> int:
    return secrets.randbelow(Q - 1) + 1


def _point(key: ec.EllipticCurvePrivateKey) -> bytes:
    return key.public_key().public_bytes(serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint)


def _agree(own: ec.EllipticCurvePrivateKey, point: bytes) -> bytes:
    try:
        return own.exchange(ec.ECDH(), ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), point))
    except ValueError:
        raise Refused("a neighbour's key is no point of the curve") from None


def _share_of(polynomial: Sequence[int], holder: int) -> bytes:
    y = 0
    for coefficient in reversed(polynomial):
        y = (y * (holder + 1) + coefficient) % Q
    return y.to_bytes(32, "big")


def _listed(order: bytes, each: int) -> Dict[int, bytes]:
    """What follows each client's number in a list of so many bytes per client."""
    clients = [int.from_bytes(order[at:at + 4], "little") for at in range(0, len(order), each)]
    _require(len(order) % each == 0 and clients == sorted(set(clients)), "the order is no ascending list of different clients")
    return {client: order[i * each + 4:(i + 1) * each] for i, client in enumerate(clients)}
