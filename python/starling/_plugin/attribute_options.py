"""Decides which class attributes of a script's definitions are options."""

from __future__ import annotations

from typing import Any, List

from .._reflection import options
from ..algorithm import Algorithm
from ..components import Compressor, Participation, Topology
from ..gossip import Gossip
from ..task import Workload


def list_names(definition: Any) -> List[str]:
    """Return the attributes that are options and have a value. The options of a module or function are its arguments instead."""
    if not isinstance(definition, type) or not issubclass(definition, (Workload, Algorithm, Gossip, Compressor, Participation, Topology)):
        return []
    try:
        found = options.of_attributes(definition.__name__, definition)
    except TypeError:
        # The plug-in loader reports this class if an experiment uses it.
        return []
    return [option.name for option in found if not option.required]
