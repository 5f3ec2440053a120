"""The parts of a layer graph in Python: nodes, shapes, and the exception for what a graph cannot express."""

from __future__ import annotations

import base64
from typing import Any, Dict, List, NamedTuple, Optional, Sequence

import torch
from torch import Tensor

FORMAT = 1
FORMAT_WITH_LOSS = 2

Json = Dict[str, Any]


class Unsupported(Exception):
    """A module cannot be translated. The text completes "Net runs in Python, because ..."."""


class Translation(NamedTuple):
    """A graph in the form of its JSON, and the float32 values of its constants."""

    graph: Json
    constants: Dict[str, Tensor]


class Node:
    """
    An operator applied to tensors, numbers, None or other nodes.

    Without a `shape`, the node has the shape of the tensor that PyTorch returns for the translated call.
    """

    def __init__(self, op: str, inputs: Sequence[Any], shape: Optional[Sequence[int]] = None, **attributes: Any) -> None:
        self.op = op
        self.inputs = list(inputs)
        self.shape = None if shape is None else list(shape)
        self.attributes = attributes


def resolve_shape(shape: Sequence[int], batch_size: int) -> List[int]:
    """Return the sizes for one batch. In a graph, -k stands for k times the batch size."""
    return [-size * batch_size if size < 0 else size for size in shape]


def decode_constants(graph: Json, encoded: dict[str, str]) -> dict[str, Tensor]:
    """Return the constants of a graph, given their float32 values in Base64."""
    return {
        name: torch.frombuffer(bytearray(base64.b64decode(encoded[name])), dtype=torch.float32).view(shape)
        for name, shape in graph["constants"].items()
    }


def list_tensors(value: Any) -> List[Tensor]:
    """Return the tensors in a value, which may be nested."""
    if isinstance(value, Tensor):
        return [value]
    if isinstance(value, slice):
        value = [value.start, value.stop, value.step]
    elif isinstance(value, dict):
        value = list(value.values())
    if isinstance(value, (list, tuple)):
        return [tensor for item in value for tensor in list_tensors(item)]
    return []
