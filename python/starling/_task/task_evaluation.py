"""Evaluates a task, batch by batch or with its own `evaluate`."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, Dict, List, Sequence

import torch
from torch import Tensor

from .._common import seeds
from .._data.references import Reference
from .._model.probabilities import convert_to_logits
from ..task import check_metric_names
from .task_loader import create_ordered_loader
from .task_network import Piece, TaskNetwork, TaskTraits, split_outputs

# The columns of the results. The task's other metrics follow them.
_LOSS, _WEIGHT, _ACCURACY, _PREDICTED, _SCORE, _METRICS = range(6)
OUTPUT_COLUMNS = [_ACCURACY, _PREDICTED, _SCORE]


class TaskEvaluation:
    """
    One evaluation of the network's present parameters and buffers.

    `wanted` names the values that the engine needs: `loss`, `accuracy` or the task's metrics. With `for_metrics`, it also needs predictions.
    """

    def __init__(self, network: TaskNetwork, wanted: Sequence[str], for_metrics: bool) -> None:
        traits = network.traits
        self._network = network
        self._for_metrics = for_metrics
        self._names = [name for name in list_metrics(traits) if name != "accuracy"]
        self._calls_evaluate = bool(set(wanted) & set(traits.evaluated))
        others = set(wanted) - set(traits.evaluated)
        self._calls_loss = "loss" in others and traits.evaluates_loss
        if list(wanted) == ["loss"] and not (self._calls_loss or self._calls_evaluate):
            raise TypeError(f"this experiment needs loss values, but {network.name} is evaluated without a loss; return one from evaluate")
        self._calls_metrics = bool(others & set(traits.metrics))
        self._needs_scores = traits.outputs > 0 and traits.has_targets and (for_metrics or "accuracy" in others)
        self._buffers = network.buffers.read() if traits.resets_module else None

    def compute_table(self, samples: Sequence[Reference], labels: Tensor) -> Tensor:
        """
        Return a row for each sample: its piece's mean loss, its share of the piece's weight, its accuracy, its predicted class, the last
        score minus the first, and its piece's metrics. The values of `evaluate` are the same in all rows.
        """
        network = self._network
        network.begin(training=False)
        table = torch.zeros(len(samples), _METRICS + len(self._names))
        table[:, _WEIGHT] = 1
        if self._calls_loss or self._calls_metrics or self._needs_scores:
            first = 0
            for piece in network.split_evaluation(samples):
                rows = slice(first, first + len(piece.samples))
                with torch.no_grad():
                    self._evaluate_piece(piece, labels[rows], table[rows])
                first = rows.stop
        if self._calls_evaluate:
            values = read_values(network.name, call_evaluate(network, samples))
            if set(values) != set(network.traits.evaluated):
                raise TypeError(
                    f"{network.name}.evaluate must return the same names in every call, but gave {network.traits.evaluated} in a trial and "
                    f"then {list(values)}"
                )
            self._write_values(values, table)
        network.constants.check()
        return table

    def _evaluate_piece(self, piece: Piece, labels: Tensor, rows: Tensor) -> None:
        network = self._network
        rows[:, _WEIGHT] = piece.weight / len(rows)
        outputs = None
        if self._calls_loss:
            loss, outputs = network.compute(piece, self._needs_scores and network.traits.observes_scores)
            rows[:, _LOSS] = loss.item() if piece.weight > 0 else 0
            self._reset_module()
        if self._needs_scores:
            scores = split_outputs(network.outputs(piece) if outputs is None else outputs)[0]
            self._reset_module()
            if network.traits.converts_probabilities:
                scores = convert_to_logits(scores)
            if scores.shape[1] == 1:
                scores = torch.cat([torch.zeros_like(scores), scores], 1)
            rows[:, _ACCURACY] = scores.argmax(1) == network.find_targets(piece, labels, self._for_metrics)
            rows[:, _PREDICTED] = scores.argmax(1)
            rows[:, _SCORE] = scores[:, -1] - scores[:, 0]
        if self._calls_metrics and piece.weight > 0:
            self._write_values(network.metrics(piece), rows)
            self._reset_module()

    def _write_values(self, values: Dict[str, float], rows: Tensor) -> None:
        columns = {"loss": _LOSS, "accuracy": _ACCURACY, **{name: _METRICS + i for i, name in enumerate(self._names)}}
        for name, value in values.items():
            rows[:, columns[name]] = value

    def _reset_module(self) -> None:
        if self._buffers is not None:
            self._network.module.eval()
            self._network.buffers.write(self._buffers)


def list_metrics(traits: TaskTraits) -> List[str]:
    """Return the names of the task's metrics, including its own accuracy but not its loss."""
    return [name for name in dict.fromkeys([*traits.metrics, *traits.evaluated]) if name != "loss"]


def call_evaluate(network: TaskNetwork, samples: Sequence[Reference]) -> Any:
    """Call the task's `evaluate`. Gradients are enabled, as they are in a script."""
    network.data.verify(samples)
    own = network.data.loaders.get(samples[0].dataset)
    size = network.traits.loader_size if own is None else own.batch_size
    loader = create_ordered_loader(network, samples, network.task.micro_batch or size or len(samples))
    seeds.seed_step(samples[0].seed, 2)
    try:
        with torch.enable_grad():
            return getattr(network.task, "evaluate")(network.module, loader)
    finally:
        network.memory.take_back()


def read_values(task: str, result: Any) -> Dict[str, float]:
    """Return the result of `evaluate` with names that suit columns: `mAP@50` becomes `map_50`. Raises TypeError if it has another form."""
    if not isinstance(result, Mapping):
        raise TypeError(f'{task}.evaluate returned a {type(result).__name__}; return a dict, such as {{"loss": loss, "accuracy": accuracy}}')
    values = {}
    for name, value in result.items():
        column = re.sub("[^a-z0-9]+", "_", str(name).lower())
        if column in values:
            raise TypeError(f"{task}.evaluate: two entries would both be the column test_{column}; rename {name!r}")
        try:
            values[column] = float(value.detach() if isinstance(value, Tensor) else value)
        except (TypeError, ValueError, RuntimeError):
            raise TypeError(f"{task}.evaluate: {name!r} is not a single number; remove it from the result") from None
    check_metric_names(f"{task}.evaluate", [name for name in values if name != "loss"])
    if values.get("accuracy", 0) > 1.001:
        raise ValueError(f"{task}.evaluate returned the accuracy {values['accuracy']:g}; return a share from 0 to 1, not a percentage")
    return values
