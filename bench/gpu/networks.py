"""The workloads' models, as networks whose parameters are one vector on the device."""
from __future__ import annotations

import torch
from torch import Tensor, nn
from torch._utils import _flatten_dense_tensors
from torch.nn.utils.convert_parameters import parameters_to_vector, vector_to_parameters

from cross_device_plug_in import TwoConvolutions
from lenet import EVALUATION_BATCH_SIZE, create_lenet
from modules import FedAvgCnn
from training import Samples, Trainer

_SMALL_MODELS = {"lenet5": create_lenet, "cnn": FedAvgCnn, "TwoConvolutions": TwoConvolutions}
_RESNET_STEMS = {"resnet18": "small", "resnet18-gn": "pooled"}


def _create_model(kind: str) -> nn.Module:
    if kind in _SMALL_MODELS:
        return _SMALL_MODELS[kind]()

    # Importing torchvision would add to the time of the other workloads' commands.
    import resnet

    return resnet.create(kind, _RESNET_STEMS[kind], channels=3)


class Network:
    """A model whose parameters are views of the vector `weights`. Computing a gradient never waits for the device."""

    def __init__(self, kind: str, device: torch.device) -> None:
        model = _create_model(kind).to(device)
        for parameter in model.parameters():
            parameter.data = parameter.data.contiguous()
        self.weights = parameters_to_vector(model.parameters()).detach()
        vector_to_parameters(self.weights, model.parameters())
        self._trainer = Trainer(model, EVALUATION_BATCH_SIZE)

    def compute_gradient(self, batch: Samples) -> Tensor:
        """Return the gradient at `weights` as a new vector."""
        gradient: Tensor = _flatten_dense_tensors(self._trainer.compute_gradient(batch))  # type: ignore[no-untyped-call]
        return gradient

    def compute_sam_gradient(self, batch: Samples, radius: float) -> Tensor:
        """Return the gradient of sharpness-aware minimisation, which is taken after an ascent step of the given length."""
        ascent = self.compute_gradient(batch)
        ascent.mul_(radius / (torch.linalg.vector_norm(ascent) + 1e-12))
        self.weights.add_(ascent)
        gradient = self.compute_gradient(batch)
        self.weights.sub_(ascent)
        return gradient

    def evaluate(self, weights: Tensor, samples: Samples) -> tuple[float, float]:
        """Load the weights, and return the mean loss and the accuracy."""
        self.weights.copy_(weights)
        self._trainer.model.eval()
        result = self._trainer.evaluate_samples(samples)
        self._trainer.model.train()
        return result
