"""
Notices when a dataset changes, as one with a cache, a counter or its own generator does. A loader process would then have an outdated copy.

Unlike `variable_watch.py`, it also looks into the objects of libraries, such as a Subset or a Compose, and it is fast enough for every batch.
"""

from __future__ import annotations

import functools
import io
import logging
import sys
import zlib
from collections import deque
from types import FunctionType, ModuleType
from typing import Any, Callable, Dict, List

import numpy as np
import torch
from torch import Tensor

from .._reflection.user_code import References, is_user_class
from .object_state import fingerprint
from .walker import BYTE_ARRAYS, CONTAINERS, GENERATORS, Children, is_iterator, list_children, list_global_generators, read_members, walk

_MAX_OBJECTS = 4096

# A longer container probably holds the samples. It is compared as a whole, but only its first items are looked into.
_SHORT_ITEMS = 64
_FIRST_ITEMS = 4

# A one-dimensional array of up to this size probably holds labels or indices. All its elements are compared, and not just a sample.
_COLUMN_BYTES = 1 << 20

# The approximate memory of one comparison, without its copy of a container.
_TEST_BYTES = 1024

_IGNORED = (ModuleType, logging.Logger, io.IOBase)


class DatasetWatch:
    """Compares a dataset, and the user's variables that it refers to, with their state when this object was created."""

    def __init__(self, dataset: Any) -> None:
        self._tests: List[Callable[[], bool]] = []
        self._copied_bytes = 0
        seen = {id(generator): generator for generator in list_global_generators()}
        for _ in walk(dataset, self._watch, seen):
            if len(seen) > _MAX_OBJECTS:
                break

    @property
    def size(self) -> int:
        """The approximate number of bytes that this object takes."""
        return self._copied_bytes + _TEST_BYTES * len(self._tests)

    def has_changed(self) -> bool:
        """Whether anything differs, or can no longer be compared."""
        try:
            return not all(is_unchanged() for is_unchanged in self._tests)
        except Exception:       # an item has been replaced by an array
            return True

    # Returns the objects that the value refers to.
    def _watch(self, value: Any) -> Children:
        if issubclass(type(value), _IGNORED) or (isinstance(value, type) and not is_user_class(value)):
            return []
        if isinstance(value, np.ndarray) and value.dtype == object:
            self._watch_result(lambda: list(value.flat[:_SHORT_ITEMS]))
            return list_children(value, enters_libraries=True, max_items=_FIRST_ITEMS)
        if isinstance(value, (np.ndarray, Tensor, *BYTE_ARRAYS, *GENERATORS, torch.Generator)):
            self._watch_result(functools.partial(_summarise, value))
            return []
        if isinstance(value, type) or read_members(value):
            self._watch_result(functools.partial(read_members, value))
        if isinstance(value, CONTAINERS):
            return self._watch_container(value)
        if isinstance(value, (type, FunctionType)):
            return self._watch_code(value)
        if hasattr(type(value), "cache_info"):
            self._watch_result(lambda: value.cache_info().currsize)
        # The position of an iterator cannot always be read.
        if is_iterator(value):
            self._tests.append(lambda: False)
        return list_children(value, enters_libraries=True)

    def _watch_container(self, value: Any) -> Children:
        for kind in dict, list, set, deque:
            if isinstance(value, kind):
                # Items that are still the same objects are not compared by value.
                self._tests.append(functools.partial(kind.__eq__, value, kind(value)))
                self._copied_bytes += sys.getsizeof(value)
        has_names = isinstance(value, dict) and len(value) <= 4 * _SHORT_ITEMS
        return list_children(value, enters_libraries=True, max_items=None if has_names or len(value) <= _SHORT_ITEMS else _FIRST_ITEMS)

    def _watch_code(self, value: Any) -> Children:
        yield from list_children(value, enters_libraries=False)
        for (_, name), namespace in References([value]).globals.items():
            self._watch_variable(namespace, name)
            yield name, namespace.get(name)

    def _watch_variable(self, namespace: Dict[str, Any], name: str) -> None:
        self._watch_result(lambda: [namespace.get(name)])

    def _watch_result(self, read: Callable[[], Any]) -> None:
        first = read()
        self._tests.append(lambda: bool(read() == first))


def _summarise(value: Any) -> Any:
    if isinstance(value, Tensor):
        # The fingerprint would copy all of a tensor that is not contiguous.
        return value._version, value.is_contiguous() and fingerprint(value)
    if isinstance(value, np.ndarray) and not value.flags.writeable:
        return None
    if type(value) is np.ndarray and value.ndim == 1 and value.nbytes <= _COLUMN_BYTES:
        return zlib.crc32(value.tobytes())
    return fingerprint(value)
