"""A site takes the options of its classes from the experiment. This module rejects other values that its script gave to `starling.join`."""

from __future__ import annotations

import hashlib
import json
import numbers
import os
from typing import Any, Dict, Iterator, Mapping, Tuple

from .._reflection import options
from . import attribute_options

VARIABLE = "STARLING_SITE_OPTIONS"

_SELECTORS = ("kind", "name", "source")


def describe(kind: Any) -> str:
    """In the script: return the value of `VARIABLE`. It has only checksums, because the values may be secrets."""
    described = {}
    for definition, mapped in _list_definitions(kind):
        present = {name: getattr(definition, name) for name in attribute_options.list_names(definition)}
        described[definition.__name__] = dict(present=_compute_checksums(present), mapped=_compute_checksums(mapped))
    return json.dumps(described)


def compare(name: str, definition: Any, values: Mapping[str, Any]) -> None:
    """In a worker: raise ValueError if the script has assigned or mapped an option, and `values` would replace that value."""
    script = json.loads(os.environ.get(VARIABLE, "{}")).get(name)
    if script is None:
        return
    defaults = {parameter.name: parameter.default for parameter in options.signature(definition).parameters.values()}
    defaults.update({option: getattr(definition, option, None) for option in script["present"]})
    imported = _compute_checksums(defaults)
    assigned = {option: checksum for option, checksum in script["present"].items() if checksum != imported[option]}
    used = {**imported, **_compute_checksums({option: value for option, value in values.items() if value is not None})}
    for option, checksum in {**assigned, **script["mapped"]}.items():
        if used.get(option, checksum) != checksum:
            raise ValueError(
                f"{name}.{option}: the site would not use the script's value, because options come from the experiment; set an environment "
                f"variable such as SITE_{option.upper()} before starling.join, and read it from os.environ in the method"
            )


def _list_definitions(kind: Any) -> Iterator[Tuple[Any, Dict[str, Any]]]:
    if isinstance(kind, Mapping):
        mapped = {key: value for key, value in kind.items() if not callable(value)}
        for key, value in kind.items():
            if key in _SELECTORS and callable(value):
                yield value, mapped
            else:
                yield from _list_definitions(value)
    elif isinstance(kind, (list, tuple)):
        for item in kind:
            yield from _list_definitions(item)
    elif callable(kind):
        yield kind, {}


def _compute_checksums(values: Mapping[str, Any]) -> Dict[str, Any]:
    return {name: hashlib.sha256(json.dumps(_normalise(value)).encode()).hexdigest() for name, value in values.items()}


# An experiment has no tuples or paths, and does not tell 1 from 1.0. Other objects cannot be options.
def _normalise(value: Any) -> Any:
    if isinstance(value, (list, tuple)):
        return [_normalise(item) for item in value]
    if isinstance(value, (str, os.PathLike)):
        return os.fspath(value)
    return float(value) if isinstance(value, numbers.Real) else None
