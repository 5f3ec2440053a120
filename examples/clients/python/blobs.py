"""Transfers of large values (blobs). A blob is declared by its hash and length, is sent in chunks, and can be resumed at any byte."""

import hashlib
from typing import Sequence

import federation_pb2 as wire

CHUNK_BYTES = 1 << 20  # maximum size of a chunk
PIECE_BYTES = 1 << 16  # size of the chunks that this client sends


class ProtocolError(Exception):
    """The server violated the protocol."""


class Refused(Exception):
    """The client rejects a secure aggregation request. `unopened` lists the neighbours whose shares could not be decrypted."""

    def __init__(self, why: str, unopened: Sequence[int] = ()) -> None:
        super().__init__(f"the client withdraws from this secure aggregation: {why}")
        self.unopened = unopened


class Download:
    """A blob that is being downloaded. The bytes received so far are kept when the client reconnects."""

    def __init__(self, blob):
        self.sha256, self.length = blob.sha256, blob.length
        self._data = bytearray()

    def is_of(self, blob):
        return (self.sha256, self.length) == (blob.sha256, blob.length)

    def want(self):
        return wire.Want(sha256=self.sha256, offset=len(self._data))

    def append(self, chunk):
        if chunk.offset != len(self._data) or not 1 <= len(chunk.data) <= min(CHUNK_BYTES, self.length - chunk.offset):
            raise ProtocolError(f"invalid chunk of {len(chunk.data)} bytes at offset {chunk.offset}; the next offset is {len(self._data)}")
        self._data += chunk.data

    @property
    def is_complete(self):
        return len(self._data) == self.length

    def content(self):
        """Returns the blob. If its hash does not match, discards the data and raises ProtocolError."""
        if hashlib.sha256(self._data).digest() != self.sha256:
            self._data.clear()
            raise ProtocolError("a message does not match its declared SHA-256")
        return bytes(self._data)


class Upload:
    """A blob that is uploaded when the server requests it."""

    def __init__(self, data):
        self._data = data
        self.blob = wire.Blob(sha256=hashlib.sha256(data).digest(), length=len(data))

    def chunks(self, offset):
        for begin in range(offset, len(self._data), PIECE_BYTES):
            yield wire.Chunk(sha256=self.blob.sha256, offset=begin, data=self._data[begin:begin + PIECE_BYTES])
