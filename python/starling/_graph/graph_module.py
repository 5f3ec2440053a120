"""
A built-in model as a PyTorch module, so that it can train on a GPU without the engine's own libtorch.

If an experiment has no Python plug-in, the engine starts its workers with this file instead.
"""

from __future__ import annotations

import json
from typing import Any, Dict, List, Tuple, Union

import torch
from torch import Tensor, nn

from . import graph_interpreter
from .graph_format import Json


class GraphModule(nn.Module):
    """Computes a layer graph without constants, given as JSON. Its tensors have the graph's names, and the engine sets their values."""

    def __init__(self, graph: str) -> None:
        super().__init__()
        self._graph: Json = json.loads(graph)
        self._norms: List[nn.BatchNorm2d] = []
        for name, shape in self._graph["parameters"].items():
            path, _, leaf = name.rpartition(".")
            self._find_owner(path).register_parameter(leaf, nn.Parameter(torch.zeros(shape)))
        self._cumulative = _average_cumulatively(self._graph["training"])
        # `named_parameters` is too slow for every step.
        self._tables = [(f"{path}." if path else "", table) for path, layer in self.named_modules() for table in _list_tables(layer)]

    def forward(self, x: Tensor) -> Union[Tensor, Tuple[Tensor, ...]]:
        tensors: Dict[str, Tensor] = {prefix + name: tensor for prefix, table in self._tables for name, tensor in table.items()}
        samples = x.reshape(len(x), *self._graph["input"])
        outputs = graph_interpreter.run(self._choose_program(), tensors, samples)
        return outputs[0] if len(outputs) == 1 else tuple(outputs)

    def _find_owner(self, path: str) -> nn.Module:
        owner: nn.Module = self
        for part in filter(None, path.split(".")):
            if part not in owner._modules:
                is_last = f".{path}".endswith(f".{part}")
                owner.add_module(part, self._create_layer(path) if is_last else nn.Module())
            owner = owner.get_submodule(part)
        return owner

    # The worker freezes and recomputes statistics by changing BatchNorm modules. They hold the tensors, but are never called.
    def _create_layer(self, path: str) -> nn.Module:
        shape = self._graph["buffers"].get(f"{path}.running_mean")
        if shape is None:
            return nn.Module()
        self._norms.append(nn.BatchNorm2d(shape[0]))
        return self._norms[-1]

    def _choose_program(self) -> Json:
        program: Json
        if not self.training:
            program = self._graph["evaluation"]
        elif any(not norm.training for norm in self._norms):
            program = self._graph["frozen"]
        elif any(norm.momentum is None for norm in self._norms):
            program = self._cumulative
        else:
            program = self._graph["training"]
        return program


def _list_tables(layer: nn.Module) -> List[Dict[str, Any]]:
    tables: List[Dict[str, Any]] = [layer._buffers, layer._parameters]
    return [table for table in tables if table]


def _average_cumulatively(program: Json) -> Json:
    nodes = [{**node, "momentum": None} if node["op"] == "batch_norm" else node for node in program["nodes"]]
    return {**program, "nodes": nodes}
