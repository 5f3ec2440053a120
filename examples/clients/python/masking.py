"""The client side of one secure aggregation attempt (SecAgg+, Bell et al., CCS 2020). Requests and replies are byte strings.

Python cannot erase integers, so secrets stay in the memory of this process until that memory is reused.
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
    """The parameters that client and server both know before the first message. `model` is the SHA-256 of the broadcast."""

    experiment: str
    round: int
    attempt: int
    bits: int
    exponent: int
    model: bytes


class SecureSum:
    """Answers SHARE, MASK and UNMASK, once each and in this order.

    A repeated request gets the same reply. Any other request is rejected, and so are all requests after it.

    least: the client withdraws if it sees that the aggregate will have fewer clients than this.
    update: returns the quantized update. It is called once, in MASK.
    """

    def __init__(self, terms: Terms, client: int, least: int, update: Callable[[], Integers]) -> None:
        self.terms, self.is_over = terms, False
        self._client, self._least, self._update = client, least, update
        self._answered: List[Tuple[bytes, bytes]] = []
        self._channel, self._mask_key = (ec.derive_private_key(_draw(), ec.SECP256R1()) for _ in range(2))
        self.keys = _point(self._channel) + _point(self._mask_key)

    def answer(self, turn: int, order: bytes) -> bytes:
        """Returns the reply to SHARE (turn 0), MASK (1) or UNMASK (2)."""
        was_over, self.is_over = self.is_over, True
        _require(not was_over, "it has already rejected a request")
        _require(turn <= len(self._answered), "a phase was requested out of order")
        if turn == len(self._answered):
            self._answered.append((order, (self._share, self._mask, self._unmask)[turn](order)))
        _require(self._answered[turn][0] == order, "a phase was requested a second time with different content")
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
        _require(self._least <= n <= MOST_CLIENTS, f"the aggregation has {n} clients, but this client requires {self._least} to {MOST_CLIENTS}")
        _require(len(entries) == m * ENTRY, f"the request has the wrong length for the keys of {m} clients")
        _require(m < n or hashlib.sha256(entries).digest() == roster, "the roster does not match the hash of the keys")
        self._holders = _listed(entries, ENTRY)
        _require(self._holders.get(self._client) == self.keys, "the server's list does not contain the keys that this client sent")
        points = {keys[at:at + POINT] for keys in self._holders.values() for at in (0, POINT)}
        _require(len(points) == 2 * m, "the server's list contains a duplicate key")
        self._threshold = 2 * m // 3 + 1
        self._needed = max(self._threshold, self._least) if m == n else self._threshold
        name = terms.experiment.encode()
        numbers = struct.pack("<5Ii", terms.round, terms.attempt, n, self._threshold, terms.bits, terms.exponent)
        self._session = hashlib.sha256(b"starling-secagg-1" + struct.pack("<I", len(name)) + name + numbers + terms.model + roster).digest()

    def _mask(self, order: bytes) -> bytes:
        givers, unopened = _listed(order, 4 + SEALED), []
        _require(givers.keys() <= self._agreed.keys(), "the server lists a client that is not one of its neighbours")
        _require(len(givers) + 1 >= self._needed, f"only {len(givers) + 1} clients sent shares, but this client requires {self._needed}")
        for v, sealed in givers.items():
            try:
                self._held[v] = AESGCM(self._key(self._agreed[v], b"share", v, self._client)).decrypt(NONCE, sealed, None)
            except InvalidTag:
                unopened.append(v)
        if unopened:
            raise Refused(f"the shares of {len(unopened)} neighbours cannot be decrypted", unopened)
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
        _require(silent <= self._held.keys() - {self._client}, "the server reports a dropped-out client that is not a neighbour that sent shares")
        left = len(self._held) - len(silent)
        _require(left >= self._needed, f"only {left} clients would be in the aggregate, but this client requires {self._needed}")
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
        raise Refused("a neighbour's key is not a point on the curve") from None


def _share_of(polynomial: Sequence[int], holder: int) -> bytes:
    y = 0
    for coefficient in reversed(polynomial):
        y = (y * (holder + 1) + coefficient) % Q
    return y.to_bytes(32, "big")


def _listed(order: bytes, each: int) -> Dict[int, bytes]:
    """Parses a list with `each` bytes per client, and maps each client ID to the bytes that follow it."""
    clients = [int.from_bytes(order[at:at + 4], "little") for at in range(0, len(order), each)]
    _require(len(order) % each == 0 and clients == sorted(set(clients)), "the request is not an ascending list of distinct clients")
    return {client: order[i * each + 4:(i + 1) * each] for i, client in enumerate(clients)}
