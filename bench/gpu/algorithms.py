"""The workloads' algorithms in plain PyTorch. Clients train one after another, and nothing waits for the device within a round."""
from __future__ import annotations

from abc import ABC, abstractmethod
from collections import defaultdict

import torch
from torch import Tensor
from torch.linalg import vector_norm

from client_data import ClientData
from networks import Network
from training import Samples
from workloads import ONEBIT_WARMUP_ROUNDS, Workload


class Algorithm(ABC):
    """The state of a run. `model` is the global model, and `network.weights` is that of the client that is training."""

    def __init__(self, workload: Workload, network: Network, data: ClientData) -> None:
        self.workload = workload
        self.network = network
        self.data = data
        self.model = network.weights.clone()

    @abstractmethod
    def run_round(self, number: int) -> None:
        """Queue the work of a round on the device. The first round has the number 1."""

    def evaluate(self, train: Samples, test: Samples) -> dict[str, float]:
        """Return the metrics that Starling computes after the last round."""
        train_loss, _ = self.network.evaluate(self.model, train)
        test_loss, test_accuracy = self.network.evaluate(self.model, test)
        return dict(train_loss=train_loss, test_loss=test_loss, test_accuracy=test_accuracy)

    def _create_zeros(self) -> Tensor:
        return torch.zeros_like(self.model)

    def _draw_participants(self) -> list[int]:
        return torch.randperm(self.workload.clients)[:self.workload.participants].tolist()

    def _train_with_sgd(self, client: int) -> Tensor:
        """Train from the global model, and return the network's weights."""
        weights = self.network.weights.copy_(self.model)
        for batch in self.data.draw_batches(client):
            weights.add_(self.network.compute_gradient(batch), alpha=-self.workload.learning_rate)
        return weights

    def _compute_single_gradient(self, client: int) -> Tensor:
        """Return the gradient at the network's weights, for a workload with one step per round."""
        (batch,) = self.data.draw_batches(client)
        return self.network.compute_gradient(batch)


class FedAvg(Algorithm):
    """All clients have the same number of samples, so the mean needs no weights."""

    def run_round(self, number: int) -> None:
        total = self._create_zeros()
        for client in self._draw_participants():
            total.add_(self._train_with_sgd(client))
        self.model = total.div_(self.workload.participants)


class FedAu(Algorithm):
    """Clients participate independently. The cut-off of 50 rounds is left out, because it changes only a scalar."""

    def __init__(self, workload: Workload, network: Network, data: ClientData) -> None:
        super().__init__(workload, network, data)
        self._counts = [0] * workload.clients
        self._last_rounds = [0] * workload.clients

    def run_round(self, number: int) -> None:
        clients = self.workload.clients
        is_present = torch.rand(clients) < self.workload.participants / clients
        total, total_weight = self._create_zeros(), 0.0
        for client in is_present.nonzero().view(-1).tolist():
            mean_interval = self._last_rounds[client] / self._counts[client] if self._counts[client] else 1
            total.add_(self._train_with_sgd(client), alpha=mean_interval)
            total_weight += mean_interval
            self._counts[client] += 1
            self._last_rounds[client] = number
        self.model.mul_(1 - total_weight / clients).add_(total, alpha=1 / clients)


class FedSpeed(Algorithm):
    """The server averages the dual variables of all clients, as Starling does by default."""

    LAMBDA = 10
    RHO = 0.1
    WEIGHT_DECAY = 0.001
    CLIP_NORM = 10

    def __init__(self, workload: Workload, network: Network, data: ClientData) -> None:
        super().__init__(workload, network, data)
        self._duals: defaultdict[int, Tensor] = defaultdict(self._create_zeros)
        self._mean_dual = self._create_zeros()

    def run_round(self, number: int) -> None:
        total = self._create_zeros()
        for client in self._draw_participants():
            update = self._train_client(client).sub_(self.model)
            self._duals[client].add_(update)
            total.add_(update)
        self._mean_dual.add_(total, alpha=1 / self.workload.clients)
        self.model.add_(total, alpha=1 / self.workload.participants).add_(self._mean_dual)

    def _train_client(self, client: int) -> Tensor:
        weights = self.network.weights.copy_(self.model)
        centre = self.model - self._duals[client]
        for batch in self.data.draw_batches(client):
            gradient = self.network.compute_sam_gradient(batch, self.RHO)
            gradient.mul_((self.CLIP_NORM / vector_norm(gradient)).clamp(max=1))
            gradient.add_(weights, alpha=self.WEIGHT_DECAY + 1 / self.LAMBDA).sub_(centre, alpha=1 / self.LAMBDA)
            weights.add_(gradient, alpha=-self.workload.learning_rate)
        return weights


class DFedSam(Algorithm):
    """The nodes form a ring. Their mean model is computed only for evaluation."""

    RHO = 0.01

    def __init__(self, workload: Workload, network: Network, data: ClientData) -> None:
        super().__init__(workload, network, data)
        self._nodes = self.model.repeat(workload.clients, 1)

    def run_round(self, number: int) -> None:
        for client, node in enumerate(self._nodes):
            weights = self.network.weights.copy_(node)
            for batch in self.data.draw_batches(client):
                weights.add_(self.network.compute_sam_gradient(batch, self.RHO), alpha=-self.workload.learning_rate)
            node.copy_(weights)
        self._nodes = self._nodes.roll(1, 0).add_(self._nodes).add_(self._nodes.roll(-1, 0)).div_(3)

    def evaluate(self, train: Samples, test: Samples) -> dict[str, float]:
        self.model = self._nodes.mean(0)
        accuracies = [self.network.evaluate(node, test)[1] for node in self._nodes]
        distance = vector_norm(self._nodes - self.model, dim=1).square().mean().item()
        return dict(super().evaluate(train, test), mean_node_accuracy=sum(accuracies) / len(accuracies), consensus_distance=distance)


class OneBitAdam(Algorithm):
    """All clients share one copy of Adam's state."""

    BETA1 = 0.9
    BETA2 = 0.999
    EPSILON = 1e-4

    def __init__(self, workload: Workload, network: Network, data: ClientData) -> None:
        super().__init__(workload, network, data)
        self._momentum = self._create_zeros()
        self._second_moment = self._create_zeros()
        self._frozen_denominator = self._create_zeros()
        self._server_error = self._create_zeros()
        self._errors = [self._create_zeros() for _ in range(workload.clients)]

    def run_round(self, number: int) -> None:
        self.network.weights.copy_(self.model)
        if number <= ONEBIT_WARMUP_ROUNDS:
            self._take_adam_step(number)
        else:
            self._take_compressed_step()

    def _take_adam_step(self, number: int) -> None:
        mean = self._create_zeros()
        for client in range(self.workload.clients):
            mean.add_(self._compute_single_gradient(client), alpha=1 / self.workload.clients)
        self._momentum.lerp_(mean, 1 - self.BETA1)
        self._second_moment.lerp_(mean.square(), 1 - self.BETA2)
        denominator = (self._second_moment / (1 - self.BETA2 ** number)).sqrt_().add_(self.EPSILON)
        self.model.addcdiv_(self._momentum, denominator, value=-self.workload.learning_rate / (1 - self.BETA1 ** number))
        if number == ONEBIT_WARMUP_ROUNDS:
            self._frozen_denominator = self._second_moment.sqrt().add_(self.EPSILON)

    def _take_compressed_step(self) -> None:
        for client, error in enumerate(self._errors):
            error.add_(self._compute_single_gradient(client).lerp_(self._momentum, self.BETA1))
            self._server_error.add_(self._compress(error), alpha=1 / self.workload.clients)
        self._momentum = self._compress(self._server_error)
        self.model.addcdiv_(self._momentum, self._frozen_denominator, value=-self.workload.learning_rate)

    @staticmethod
    def _compress(vector: Tensor) -> Tensor:
        """Return the scaled signs of a vector, and leave the compression error in it."""
        sent = torch.copysign(vector_norm(vector) / len(vector) ** 0.5, vector)
        vector.sub_(sent)
        return sent


class EControl(Algorithm):
    """Clients send their gradients uncompressed in the first round, and use top-k after that."""

    ETA = 0.1
    KEPT_FRACTION = 0.1

    def __init__(self, workload: Workload, network: Network, data: ClientData) -> None:
        super().__init__(workload, network, data)
        self._errors = [self._create_zeros() for _ in range(workload.clients)]
        self._estimates = [self._create_zeros() for _ in range(workload.clients)]
        self._estimate_sum = self._create_zeros()

    def run_round(self, number: int) -> None:
        self.network.weights.copy_(self.model)
        for client, (error, estimate) in enumerate(zip(self._errors, self._estimates)):
            difference = self._compute_single_gradient(client).sub_(estimate)
            sent = difference if number == 1 else self._compress(difference, error)
            estimate.add_(sent)
            self._estimate_sum.add_(sent)
        self.model.add_(self._estimate_sum, alpha=-self.workload.learning_rate / self.workload.clients)

    def _compress(self, difference: Tensor, error: Tensor) -> Tensor:
        """Return a client's message as a dense vector, and update its error."""
        corrected = difference.add(error, alpha=self.ETA)
        kept = corrected.abs().topk(round(self.KEPT_FRACTION * len(corrected)), sorted=False).indices
        sent = self._create_zeros().scatter_(0, kept, corrected[kept])
        error.add_(difference).sub_(sent)
        return sent


ALGORITHMS: dict[str, type[Algorithm]] = {
    "fedavg": FedAvg, "fedau": FedAu, "fedspeed": FedSpeed, "dfedsam": DFedSam, "onebit_adam": OneBitAdam, "econtrol": EControl,
}
