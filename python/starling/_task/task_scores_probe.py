"""Finds out where the class scores of a task come from."""

from __future__ import annotations

from typing import Any, Callable, Dict, List, Optional, Tuple

import torch
from torch import Tensor

from .._model.placement import are_equal
from .._model.probabilities import find_final_activation
from ..task import default_outputs
from .index_checks import checking_embeddings
from .task_hooks import LayerCall, record_calls, record_results
from .task_network import Piece, TaskNetwork, split_outputs, targets_of
from .task_trial import draws_random_numbers

_OUTPUTS_REMEDY = "define outputs(self, model, batch) to say how the scores are computed"


class _ClassLosses(torch.overrides.TorchFunctionMode):
    """Collects the scores and the targets that are passed to a classification loss."""

    def __init__(self) -> None:
        self.calls: List[Tuple[Tensor, Tensor]] = []

    def __torch_function__(self, function: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        if function in (torch.nn.functional.cross_entropy, torch.nn.functional.nll_loss):
            self.calls.append((args[0], args[1]))
        return function(*args, **(kwargs or {}))


class ScoresProbe:
    """Tries the module in evaluation mode on one piece. `reset` undoes what a call of the task has done to the module."""

    def __init__(self, network: TaskNetwork, description: Dict[str, Any], piece: Piece, reset: Callable[[], None]) -> None:
        self._network = network
        self._piece = piece
        self._reset = reset
        self._classes = description["told"]["classes"]
        self._has_label_indices = description["task"]["has_label_indices"]
        self.notes: List[str] = []

    def try_outputs(self) -> Dict[str, Any]:
        """Return the traits of the scores that a call of `outputs` gives, or none."""
        try:
            with checking_embeddings(self._network):
                outputs = self._network.outputs(self._piece)
        except Exception:
            # The default calls the module in a way that a task with its own loss need not allow.
            if self._network.defines("outputs"):
                raise
            outputs = None
        self._reset()
        return self._describe_outputs(outputs)

    def correct_traits(self, traits: Dict[str, Any]) -> Dict[str, Any]:
        """Return the result of `try_outputs`, corrected for a loss that transforms the inputs, and for classes under the key `label`."""
        network = self._network
        if traits and self._has_only_loss():
            traits = self._compare_with_loss(traits)
        if not traits or traits["has_targets"] or not self._is_classifier(traits["outputs"]):
            return traits
        if targets_of(self._piece, "label") is not None:
            return {**traits, "has_targets": True, "target_key": "label"}
        if network.defines("outputs"):
            self.notes.append(
                f"{network.name} has outputs but no test_accuracy, because the classes are unknown; define labels(self, data), or put them "
                "in the batch as the second element of a pair or under the key label."
            )
        return traits

    def find_scores_in_loss(self) -> Dict[str, Any]:
        """Return the traits of the module's result if the task's loss treats it as the scores of the batch's classes, or none."""
        targets = self._find_targets_in_loss() if self._has_only_loss() else None
        if targets is None:
            return {}
        name = self._network.name
        traits = self._observe_scores(are_scores=True)
        if not traits:
            self.notes.append(f"{name} has no test_accuracy, because its loss does not make one plain call of the module; {_OUTPUTS_REMEDY}.")
            return {}
        for key in "labels", "label":
            classes = targets_of(self._piece, key)
            if classes is not None and classes.cpu().tolist() == targets.cpu().tolist():
                return {**traits, "has_targets": True, "target_key": key}
        self.notes.append(
            f"{name} has no test_accuracy, because the targets of its loss are neither the second element of a pair nor the entry label; "
            "return an accuracy from metrics(self, model, batch).")
        return {}

    def returns_probabilities(self) -> bool:
        """Return whether the task's single score is a probability. The network must already have the traits of its scores."""
        network = self._network
        is_trained_as_logit = not (network.has_own_loss or network.defines("outputs") or "fit" in network.methods)
        if network.traits.outputs != 1 or not network.traits.has_targets or is_trained_as_logit:
            return False
        try:
            with torch.enable_grad():
                return find_final_activation(split_outputs(network.outputs(self._piece))[0]) is not None
        except RuntimeError:
            # `outputs` may work only without gradients, for example if it uses NumPy.
            return False
        finally:
            self._reset()

    def _has_only_loss(self) -> bool:
        network = self._network
        return network.defines("loss") and not network.defines("outputs") and network.traits.evaluates_loss

    def _find_targets_in_loss(self) -> Optional[Tensor]:
        network = self._network
        piece = network.piece(self._piece.samples)
        losses: Any = _ClassLosses()
        try:
            with record_results(network.module) as results, losses:
                network.compute(piece)
        except Exception:
            # The loss has worked before, but compiled code may not run under a function mode.
            return None
        finally:
            self._reset()
        outputs = [default_outputs(result) for result in results]
        # The scores may be followed by a representation.
        returned = [output[0] if isinstance(output, (tuple, list)) and output else output for output in outputs]
        per_sample = [(scores, targets) for scores, targets in losses.calls if scores.shape[:-1] == (len(piece.samples),)]
        return next((targets for scores, targets in per_sample if any(scores is output for output in returned)), None)

    def _describe_outputs(self, outputs: Any, are_scores: bool = False) -> Dict[str, Any]:
        network = self._network
        is_own = network.defines("outputs")
        if outputs is None:
            return {}
        parts = list(outputs) if isinstance(outputs, (tuple, list)) else [outputs]
        if len(parts) > 2 or not all(isinstance(part, Tensor) and part.dim() == 2 and len(part) == len(self._piece.samples) for part in parts):
            if is_own:
                raise TypeError(f"{network.name}.outputs must return scores of shape (n, classes), optionally with a representation (n, width)")
            return {}
        # With a loss of the task's own, the module's result may be a reconstruction or an embedding.
        if not parts or (not (is_own or are_scores) and network.defines("loss") and parts[0].shape[1] != self._classes):
            return {}
        has_targets = self._is_classifier(parts[0].shape[1]) and (targets_of(self._piece) is not None or self._has_label_indices)
        return dict(outputs=parts[0].shape[1], width=parts[1].shape[1] if len(parts) == 2 else 0, has_targets=has_targets)

    def _is_classifier(self, outputs: int) -> bool:
        loss = self._network.task._loss_name
        return loss == "logistic" or (loss == "cross_entropy" and outputs > 1)

    # The first layer is observed, because a loss may call the module's parts, or its forward method.
    def _compare_with_loss(self, traits: Dict[str, Any]) -> Dict[str, Any]:
        network = self._network
        with record_calls([layer for layer in network.module.modules() if not list(layer.children())], limit=1) as direct:
            network.outputs(network.piece(self._piece.samples))
        self._reset()
        if not direct:
            return traits
        with record_calls([direct[0].layer]) as calls:
            network.compute(network.piece(self._piece.samples))
        self._reset()
        if not calls or any(are_equal(call.input, direct[0].input) for call in calls):
            return traits
        if observed := self._observe_scores():
            return observed
        remedy = _OUTPUTS_REMEDY
        if all(_has_similar_scale(call.input, direct[0].input) for call in calls):
            self.notes.append(f"{network.name}.loss changes the inputs, but test_accuracy is that of model(batch[0]). If that is wrong, {remedy}.")
            return traits
        self.notes.append(f"{network.name} has no test_accuracy, because its loss transforms the inputs; {remedy}.")
        return {}

    # The module's result within the loss is a prediction only if the transform is no augmentation, and the module is not given the labels.
    def _observe_scores(self, are_scores: bool = False) -> Optional[Dict[str, Any]]:
        network = self._network
        samples = self._piece.samples
        with record_results(network.module) as results, record_calls([network.module]) as calls:
            is_random = draws_random_numbers(lambda: network.compute(network.piece(samples)), samples[0].seed, stage=2)
        self._reset()
        if is_random or len(results) != 1 or len(calls) != 1 or calls[0].is_training or calls[0].arguments > 1 or self._mixes_samples(calls[0]):
            return None
        traits = self._describe_outputs(default_outputs(results[0]), are_scores)
        return {**traits, "observes_scores": True} if traits else None

    def _mixes_samples(self, call: LayerCall) -> bool:
        network = self._network
        samples = self._piece.samples
        with record_calls([network.module]) as calls:
            network.compute(network.piece([samples[0]] * len(samples)))
        self._reset()
        return not calls or calls[0].input.shape != call.input.shape or not torch.allclose(calls[0].input[0], call.input[0])


# Augmentations such as mixup roughly keep the mean and the spread of the inputs, but normalisation does not.
def _has_similar_scale(changed: Tensor, original: Tensor) -> bool:
    spread = original.float().std()
    shift = (changed.float().mean() - original.float().mean()).abs()
    return bool(spread / 3 <= changed.float().std() <= 3 * spread and shift <= spread)
