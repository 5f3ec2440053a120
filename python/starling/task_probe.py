"""Tries a task on a few of its samples before the first round, to find out how it must be trained and evaluated."""

from __future__ import annotations

import math
import warnings
from collections.abc import Mapping
from typing import Any, Dict, List, Sequence

import torch
from torch import Tensor
from torch.nn.modules.batchnorm import _BatchNorm

from . import seeds
from .buffers import restore_changed
from .task import check_metric_names
from .task_data import Reference
from .task_network import Piece, TaskNetwork, TaskTraits, base_hash, targets_of

_SAMPLES = 4


class TaskProbe:
    """The findings about one task. It completes the network, which can be used afterwards. Raises TypeError if it cannot be trained."""

    def __init__(self, network: TaskNetwork, description: Dict[str, Any]) -> None:
        self._network, self._name, self._classes = network, network.name, description["told"]["classes"]
        self._has_label_indices = description["task"]["has_label_indices"]
        self._notes: List[str] = []
        samples = self._samples(description["task"]["trial"])
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            # Two samples are the least for BatchNorm.
            piece = network.piece(samples[:2])
            self._check_weight(piece)
            changing = self._try_step(piece)
            network.adopt(TaskTraits(changing, base_hash(network.untrained, changing)))
            self._has_batch_norm = any(isinstance(part, _BatchNorm) and part.training for part in network.buffers.train().modules())
            self._note_frozen_layers()
            self._note_device()
            network.module.eval()
            with torch.no_grad():
                network.traits = network.traits._replace(
                    splits_batches=self._splits_batches(samples), metrics=self._metrics(piece), **self._outputs(piece))

    def report(self) -> Dict[str, Any]:
        """Return the findings for the engine."""
        network = self._network
        return dict(
            layout=[(name, list(p.shape)) for name, p in network.memory.named.items()], changing=network.buffers.describe(),
            traits=network.traits._asdict(), width=network.traits.width, batch_norm=self._has_batch_norm, unused=self._unused,
            notes=self._notes, whole_batch=True, whole_evaluation=False,
        )

    def _samples(self, dataset: int) -> List[Reference]:
        count = len(self._network.data.dataset(dataset))
        if count == 0:
            raise TypeError(f"{self._name}.data has no samples")
        return [Reference(dataset, i * count // _SAMPLES, i) for i in range(_SAMPLES)]

    def _check_weight(self, piece: Piece) -> None:
        labels = piece.batch.get("labels") if isinstance(piece.batch, Mapping) else None
        if isinstance(labels, Tensor) and labels.dim() > 1 and not labels.is_floating_point() and not self._network.defines("weight"):
            raise TypeError(
                f"{self._name}: the batch has a label per token, so its loss is a mean over tokens; define weight(self, batch) to return "
                'their number, such as (batch["labels"][:, 1:] != -100).sum() for next-token prediction'
            )

    # Returns the names of the buffers that change.
    def _try_step(self, piece: Piece) -> List[str]:
        module, trained = self._network.module, self._network.memory.named
        before = {key: buffer.clone() for key, buffer in module.named_buffers()}
        module.train()
        loss = self._network.compute(piece)[0]
        if not loss.requires_grad:
            raise TypeError(f"{self._name}.loss does not depend on any parameter that requires a gradient")
        loss.backward()  # type: ignore[no-untyped-call]
        self._unused = [name for name, p in trained.items() if p.grad is None]
        if len(self._unused) == len(trained):
            raise TypeError(f"{self._name}.loss does not depend on the module that it is given; call its argument, not a global model")
        module.zero_grad(set_to_none=True)
        return restore_changed(module, before)

    def _note_device(self) -> None:
        if self._network.device.type != "cpu" and not self._network.is_on_given_device:
            self._notes.append(
                f"{self._name}.model has put the module on {self._network.device}, but the run is recorded as one on the CPU, and may not be "
                "reproducible; set device: cuda."
            )

    def _note_frozen_layers(self) -> None:
        network = self._network
        layers = dict(network.module.named_modules())
        for key in () if network.buffers.are_frozen else network.buffers.tensors:
            parameters = list(layers[key.rpartition(".")[0]].parameters(recurse=False))
            if parameters and not any(p.requires_grad for p in parameters):
                self._notes.append(
                    f"{self._name}: training changes the buffer {key} of a frozen layer, as after model.train() in PyTorch; to keep "
                    "pretrained statistics, set model.buffers: { kind: frozen }."
                )
                return

    def _splits_batches(self, samples: Sequence[Reference]) -> bool:
        network = self._network
        is_separable = self._is_separable(samples)
        if self._has_batch_norm or (network.buffers.dim > 0 and not network.buffers.are_frozen):
            reason, remedy = "its model has BatchNorm or other buffers that change", "lower local.batch_size, or freeze model.buffers"
        elif not is_separable:
            reason, remedy = "its loss is not the weighted mean of the losses of a batch's parts", "define weight(self, batch) if it should be"
            self._notes.append(f"{self._name}: batches are never split, and losses depend on the evaluation's batches, because {reason}.")
        else:
            # A few samples cannot prove that a loss may be split: its class weights may differ only for a rare class.
            has_own_loss = network.defines("loss") or callable(getattr(network.module, "loss", None))
            return not has_own_loss or network.defines("weight") or network.task.micro_batch is not None
        if network.task.micro_batch is not None:
            raise TypeError(f"model.micro_batch: the batches of {self._name} cannot be split, because {reason}; remove this option, and {remedy}")
        return False

    def _is_separable(self, samples: Sequence[Reference]) -> bool:
        network = self._network
        parts = [network.piece(part) for part in (samples[:1], samples[1:])]
        first, second, whole, twice = (self._loss(piece) for piece in (*parts, network.piece(samples), network.piece([samples[0]] * 2)))
        if not all(map(math.isfinite, (first, second, whole, twice))):
            return True
        if first != 0 and math.isclose(twice, 2 * first, rel_tol=1e-3) and math.isclose(whole, first + second, rel_tol=1e-3):
            raise TypeError(f"{self._name}.loss returns a sum over the batch; return the mean")
        # A loss or a collate function that draws random numbers cannot be compared across batches.
        if self._draws(samples):
            if first > 0 and 1.8 < twice / first < 2.2 and math.isclose(whole, first + second, rel_tol=0.1):
                self._notes.append(f"{self._name}.loss seems to return a sum over the batch; return the mean.")
            return True
        is_precise = all(p.dtype in (torch.float32, torch.float64) for p in network.module.parameters())
        weighted = (parts[0].weight * first + parts[1].weight * second) / (parts[0].weight + parts[1].weight or 1)
        return math.isclose(whole, weighted, rel_tol=1e-4 if is_precise else 2e-2, abs_tol=1e-7)

    def _draws(self, samples: Sequence[Reference]) -> bool:
        network = self._network
        piece, drawn = network.piece(samples), []
        # Each stage starts by seeding the generators, so it has drawn if they are no longer as seeded.
        for stage, call in (1, lambda: network.collated(samples)), (2, lambda: network.compute(piece)):
            seeds.seed_step(samples[0].seed, stage)
            seeded = seeds.State()
            call()  # type: ignore[no-untyped-call]
            drawn.append(seeded.torch_has_drawn() or seeded.python_has_drawn())
        return any(drawn)

    def _loss(self, piece: Piece) -> float:
        try:
            return float(self._network.compute(piece)[0]) if piece.weight > 0 else 0.0
        except (ValueError, RuntimeError):
            # BatchNorm without running statistics, or a squeezed batch axis, needs more than one sample.
            if len(piece.samples) == 1:
                return math.nan
            raise

    def _metrics(self, piece: Piece) -> List[str]:
        names = list(self._network.metrics(piece, is_trial=True))
        check_metric_names(f"{self._name}.metrics", names)
        return names

    def _outputs(self, piece: Piece) -> Dict[str, Any]:
        network, is_own = self._network, self._network.defines("outputs")
        try:
            outputs = network.outputs(piece)
        except Exception:
            # The default calls the module in a way that a task with its own loss need not allow.
            if is_own:
                raise
            outputs = None
        parts = [] if outputs is None else list(outputs) if isinstance(outputs, (tuple, list)) else [outputs]
        if len(parts) > 2 or not all(isinstance(part, Tensor) and part.dim() == 2 and len(part) == len(piece.samples) for part in parts):
            if is_own:
                raise TypeError(f"{self._name}.outputs must return scores of shape (n, classes), optionally with a representation (n, width)")
            return {}
        # With a loss of the task's own, the module's result may be a reconstruction or an embedding.
        if not parts or (not is_own and network.defines("loss") and parts[0].shape[1] != self._classes):
            return {}
        is_classifier = network.task._loss_name == "logistic" or (network.task._loss_name == "cross_entropy" and parts[0].shape[1] > 1)
        has_targets = is_classifier and (targets_of(piece) is not None or self._has_label_indices)
        return dict(outputs=parts[0].shape[1], width=parts[1].shape[1] if len(parts) == 2 else 0, has_targets=has_targets)
