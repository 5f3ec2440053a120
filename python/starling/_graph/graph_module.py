"""
A layer graph as a PyTorch module. It computes on a GPU whatever the lanes do not, such as the outputs of a layer or a Hessian.

If an experiment has no Python plug-in, the engine starts its workers with this file instead.
"""

from __future__ import annotations

import json

import torch
from torch import Tensor, nn
from torch.nn.modules.batchnorm import _BatchNorm

from . import graph_interpreter
from .graph_format import Json, decode_constants


class GraphModule(nn.Module):
    """Computes a graph, given as JSON with its constants in Base64. Its tensors are numbered, and the engine sets their values."""

    def __init__(self, graph: str, constants: dict[str, str]) -> None:
        super().__init__()
        self._graph: Json = json.loads(graph)
        self._cumulative = _average_cumulatively(self._graph["training"])
        for number, shape in enumerate(self._graph["parameters"].values()):
            self.register_parameter(f"parameter{number}", nn.Parameter(torch.zeros(shape)))
        for number, values in enumerate(decode_constants(self._graph, constants).values()):
            self.register_buffer(f"constant{number}", values)
        self.statistics = _Statistics(self._graph)

    def forward(self, x: Tensor) -> Tensor | tuple[Tensor, ...]:
        # `named_parameters` is too slow for every step.
        names = [*self._graph["parameters"], *self._graph["constants"], *self._graph["buffers"]]
        values = [*self._parameters.values(), *self._buffers.values(), *self.statistics.list_tensors()]
        tensors = {name: tensor for name, tensor in zip(names, values) if tensor is not None}
        outputs = graph_interpreter.run(self._choose_program(), tensors, x.reshape(len(x), *self._graph["input"]))
        return outputs[0] if len(outputs) == 1 else tuple(outputs)

    def _choose_program(self) -> Json:
        program: Json
        if not self.training:
            program = self._graph["evaluation"]
        elif not self.statistics.training:
            program = self._graph.get("frozen", self._graph["training"])
        elif self.statistics.momentum is None:
            program = self._cumulative
        else:
            program = self._graph["training"]
        return program


class _Statistics(_BatchNorm):
    """Holds all changing buffers, and is never called. The worker freezes and recomputes statistics by changing BatchNorm modules."""

    def __init__(self, graph: Json) -> None:
        self._variances: set[int] = set()
        self._names: list[str] = []
        super().__init__(1, affine=False, track_running_stats=False)
        variances = {node["inputs"][4] for node in graph["training"]["nodes"] if node["op"] == "batch_norm"}
        for number, (name, shape) in enumerate(graph["buffers"].items()):
            self._names.append(f"buffer{number}")
            self.register_buffer(self._names[-1], torch.empty(shape))
            if name in variances:
                self._variances.add(number)
        self.reset_running_stats()

    def list_tensors(self) -> list[Tensor]:
        return [getattr(self, name) for name in self._names]

    def reset_running_stats(self) -> None:
        for number, tensor in enumerate(self.list_tensors()):
            tensor.fill_(1 if number in self._variances else 0)


def _average_cumulatively(program: Json) -> Json:
    nodes = [{**node, "momentum": None} if node["op"] == "batch_norm" else node for node in program["nodes"]]
    return {**program, "nodes": nodes}
