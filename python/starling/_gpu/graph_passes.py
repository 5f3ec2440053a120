"""The forward and backward passes of a layer graph, for a model that is one flat vector."""

from __future__ import annotations

import json
import math
from collections.abc import Callable
from typing import Any

import torch
from torch import Tensor

from .._graph import graph_interpreter
from .._graph.graph_format import Json, decode_constants
from .._model import losses
from .._model.precision_key import Autocast

# cuDNN and cuBLAS choose their kernels by the alignment of the operands.
_ALIGNMENT = 64


class GraphPasses:
    """`model` is the engine's description of a `GraphModule`. A vector x has its parameters, followed by its changing buffers."""

    def __init__(self, model: dict[str, Any], device: torch.device) -> None:
        self._graph: Json = json.loads(model["options"]["graph"])
        self._graph.setdefault("frozen", self._graph["training"])
        constants = decode_constants(self._graph, model["options"]["constants"])
        self._constants = {name: values.to(device) for name, values in constants.items()}
        self._dim = sum(map(math.prod, self._graph["parameters"].values()))
        self._autocast = Autocast(model.get("precision"), device)
        self._loss = losses.LOSSES[model["loss"]]
        if weights := model.get("class_weights"):
            self._loss = losses.weigh_classes(model["loss"], torch.tensor(weights, dtype=torch.float32).to(device))
        self.features: int = math.prod(self._graph["input"])
        self.length: int = self._dim + sum(map(math.prod, self._graph["buffers"].values()))

    def list_nodes(self, operator: str) -> list[Json]:
        """Return the nodes of all modes that apply an operator."""
        return [node for mode in ("training", "frozen", "evaluation") for node in self._graph[mode]["nodes"] if node["op"] == operator]

    def compute_gradient(self, x: Tensor, inputs: Tensor, labels: Tensor, scale: Tensor, are_frozen: bool, into: Tensor) -> Tensor:
        """Return the scaled sum of the losses. `into` receives its gradient, followed by the new values of the buffers."""
        parameters = _split(x, self._graph["parameters"], 0, lambda part: _align(part).requires_grad_())
        buffers = _split(x, self._graph["buffers"], self._dim, Tensor.detach)
        if buffers:
            # One kernel copies them. Autograd would take the update of a view for a change of the whole vector.
            buffers = dict(zip(buffers, getattr(torch, "_foreach_mul")(list(buffers.values()), 1)))
        autograd: Any = torch.autograd
        # Autograd's own threads would use other handles of cuBLAS and cuDNN.
        with torch.enable_grad(), autograd.set_multithreading_enabled(False):
            scores = self._forward("frozen" if are_frozen else "training", {**parameters, **buffers}, inputs)
            loss: Tensor = self._autocast.call(self._loss, scores, labels) * scale
            gradients = autograd.grad(loss, list(parameters.values()), materialize_grads=True)
        torch.cat([part.reshape(-1) for part in (*gradients, *buffers.values())], out=into)
        return loss.detach()

    def compute_scores(self, x: Tensor, inputs: Tensor) -> Tensor:
        """Return the flattened scores in evaluation mode."""
        tensors = _split(x, {**self._graph["parameters"], **self._graph["buffers"]}, 0, _align)
        return self._forward("evaluation", tensors, inputs).reshape(-1)

    def _forward(self, mode: str, tensors: dict[str, Tensor], inputs: Tensor) -> Tensor:
        samples = inputs.view(-1, *self._graph["input"])
        scores: Tensor = self._autocast.call(graph_interpreter.run, self._graph[mode], {**self._constants, **tensors}, samples)[0]
        return scores.float()


def _align(part: Tensor) -> Tensor:
    return part.detach() if part.storage_offset() % _ALIGNMENT == 0 else part.clone()


def _split(vector: Tensor, shapes: dict[str, list[int]], start: int, convert: Callable[[Tensor], Tensor]) -> dict[str, Tensor]:
    tensors = {}
    for name, shape in shapes.items():
        length = math.prod(shape)
        tensors[name] = convert(vector.narrow(0, start, length).view(shape))
        start += length
    return tensors
