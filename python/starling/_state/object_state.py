"""Fingerprints and backs up the contents of arbitrary Python objects. Most objects of libraries are opaque."""

from __future__ import annotations

import array
import itertools
import operator
import pickle
import random
import sys
import zlib
from contextlib import suppress
from types import GeneratorType
from typing import Any, Callable, Container, Iterator, List, Optional, Tuple

import numpy as np

from .._reflection.user_code import is_user_class
from .walker import BYTE_ARRAYS, CONTAINERS, SCALARS, Children, is_iterator, is_torch, list_children, prepare_undo, walk

# A fingerprint covers at most so many items of a container, objects in total, and evenly spaced elements of an array.
_ITEMS = 256
_OBJECTS = 4096
_ELEMENTS = 4096

_BACKUP_OBJECTS = 50_000


def fingerprint(value: Any, excluded: Container[int] = (), opaque: Tuple[type, ...] = ()) -> int:
    """Return a checksum of an object, without the objects whose IDs are `excluded` and the contents of `opaque` types. Large ones are sampled."""
    checksum = 0
    for part in _list_parts(value, excluded, opaque=opaque):
        # Some tensors, such as sparse or quantised ones, have no plain bytes.
        with suppress(Exception):
            checksum = zlib.crc32(_describe(part), checksum)
    return checksum


def has_generator(value: Any, excluded: Container[int]) -> bool:
    """Whether an object is or contains a random number generator."""
    return any(_read_generator(part) is not None for part in _list_parts(value, excluded))


def has_gradient(value: Any, excluded: Container[int]) -> bool:
    """Whether an object is or contains a parameter that has received a gradient."""
    return any(is_torch(part, "Parameter", "torch.nn") and part.grad is not None for part in _list_parts(value, excluded))


def back_up(value: Any, excluded: Container[int], max_bytes: int) -> Optional[List[Callable[[], Any]]]:
    """Return the functions that restore an object, or None if it has an iterator or too many bytes in arrays."""
    parts = list(_list_parts(value, excluded, _BACKUP_OBJECTS, _BACKUP_OBJECTS))
    with suppress(Exception):       # a proxy may fail on any access
        is_small = len(parts) < _BACKUP_OBJECTS and sum(map(_count_bytes, parts)) <= max_bytes
        if is_small and not any(map(is_iterator, parts)):
            return [undo for part in parts for undo in prepare_undo(part, enters_libraries=False)]
    return None


def _list_parts(
    root: Any, excluded: Container[int], max_items: int = _ITEMS, max_objects: int = _OBJECTS, opaque: Tuple[type, ...] = (),
) -> Iterator[Any]:
    def expand(value: Any) -> Children:
        try:
            children = [] if isinstance(value, opaque) else list_children(value, enters_libraries=False, max_items=max_items)
        except Exception:       # a proxy may fail on any access
            return []
        # A module's mode is set before every use.
        return [(name, child) for name, child in children if id(child) not in excluded and not (isinstance(name, str) and name == "training")]

    parts = () if id(root) in excluded else walk(root, expand, {})
    return (part for _, part in itertools.islice(parts, max_objects))


def _describe(value: Any) -> bytes:
    if isinstance(value, (str, bytes, bytearray, array.array)):
        return ascii((len(value), value[:_ELEMENTS])).encode()
    if isinstance(value, (*SCALARS, itertools.count)):
        return ascii(value).encode()
    if isinstance(value, CONTAINERS):
        return b"[%d]" % len(value)
    if isinstance(value, np.ndarray) and not value.dtype.hasobject:
        elements: Any = np.asarray(value).reshape(-1) if value.flags.c_contiguous else value.flat
        return bytes(elements[::value.size // _ELEMENTS | 1].tobytes())
    if is_torch(value, "Tensor"):
        torch = sys.modules["torch"]
        sample = value.detach().reshape(-1)[::value.numel() // _ELEMENTS | 1]
        return bytes(sample.cpu().clone(memory_format=torch.contiguous_format).view(torch.uint8).numpy())
    if isinstance(value, GeneratorType):
        return b"%d" % getattr(value.gi_frame, "f_lasti", -2)
    if is_iterator(value) and not is_user_class(type(value)):
        # The iterator of a DataLoader counts its batches.
        return b"%d" % (getattr(value, "_num_yielded", 0) or operator.length_hint(value))
    return _read_generator(value) or type(value).__name__.encode()


def _read_generator(value: Any) -> Optional[bytes]:
    kind = type(value)
    if issubclass(kind, random.Random) and not issubclass(kind, random.SystemRandom):
        return pickle.dumps(value.getstate())
    if issubclass(kind, np.random.RandomState):
        return pickle.dumps(value.get_state(legacy=False))
    if issubclass(kind, np.random.Generator):
        return pickle.dumps(value.bit_generator.state)
    return bytes(value.get_state().numpy()) if is_torch(value, "Generator") else None


def _count_bytes(value: Any) -> int:
    if is_torch(value, "Tensor"):
        return int(value.numel() * value.element_size())
    if isinstance(value, BYTE_ARRAYS):
        return memoryview(value).nbytes
    return value.nbytes if isinstance(value, np.ndarray) else 0
