"""What all PyTorch baselines share. A baseline's only argument is its output directory.

Parameters are updated with the `_foreach` functions, which avoids the imports and the overhead per step of `torch.optim`.
"""
import csv
import json
import sys
from collections.abc import Iterable, Sequence
from pathlib import Path

import numpy as np
import torch
from torch import Tensor, nn
from torch.nn.functional import cross_entropy

Samples = tuple[Tensor, Tensor]
"""Inputs and their labels."""

CLASSES = 10


class Trainer:
    """Trains and evaluates one model, and counts the work that `bench/run` compares with Starling's."""

    def __init__(self, model: nn.Module, evaluation_batch_size: int) -> None:
        self.model = model
        self.parameters = list(model.parameters())
        self.weights = [parameter.detach() for parameter in self.parameters]
        self.evaluation_batch_size = evaluation_batch_size
        self.gradient_count = 0
        self.metrics: list[dict[str, float]] = []

    def copy_weights(self) -> list[Tensor]:
        return [weight.clone() for weight in self.weights]

    def load_weights(self, weights: Sequence[Tensor]) -> None:
        torch._foreach_copy_(self.weights, weights)

    def move_weights(self, direction: Sequence[Tensor], step: float) -> None:
        torch._foreach_add_(self.weights, direction, alpha=step)

    def compute_gradient(self, batch: Samples) -> Sequence[Tensor]:
        inputs, labels = batch
        self.gradient_count += len(labels)
        loss = cross_entropy(self.model(inputs), labels)
        return torch.autograd.grad(loss, self.parameters)

    def train_round(self, clients: Iterable[Iterable[Samples]], learning_rate: float, mu: float = 0) -> None:
        """Run a round of FedAvg, or of FedProx if `mu` is positive, given the batches of each participant."""
        start = self.copy_weights()
        trained = []
        for batches in clients:
            self.load_weights(start)
            for batch in batches:
                gradient = self.compute_gradient(batch)
                if mu > 0:
                    torch._foreach_lerp_(self.weights, start, learning_rate * mu)
                self.move_weights(gradient, -learning_rate)
            trained.append(self.copy_weights())
        self.load_weights(average_models(trained))

    @torch.inference_mode()
    def evaluate_samples(self, samples: Samples) -> tuple[float, float]:
        """Return the mean loss and the accuracy."""
        inputs, labels = samples
        logits = torch.cat([self.model(batch) for batch in inputs.split(self.evaluation_batch_size)])
        is_correct = logits.argmax(1) == labels
        return cross_entropy(logits, labels).item(), is_correct.float().mean().item()

    def record_metrics(self, round_number: int, train: Samples, test: Samples, **others: float) -> None:
        train_loss, _ = self.evaluate_samples(train)
        test_loss, test_accuracy = self.evaluate_samples(test)
        self.metrics.append(dict(round=round_number, train_loss=train_loss, test_loss=test_loss, test_accuracy=test_accuracy, **others))

    def save_results(self, name: str) -> None:
        """Write the model and the metrics, and print one line for `bench/run`."""
        folder = Path(sys.argv[1], name)
        folder.mkdir(parents=True, exist_ok=True)
        torch.save(self.model.state_dict(), folder / "model.pt")
        last = self.metrics[-1]
        with open(folder / "metrics.csv", "w", newline="") as file:
            writer = csv.DictWriter(file, list(last))
            writer.writeheader()
            writer.writerows(self.metrics)
        work = dict(rounds=last["round"], gradients=self.gradient_count, evaluations=len(self.metrics))
        print(json.dumps(dict(work=work, accuracy=last["test_accuracy"])))


def compute_norm(tensors: Sequence[Tensor]) -> float:
    return torch.stack(torch._foreach_norm(tensors)).norm().item()


def average_models(models: Sequence[Sequence[Tensor]]) -> list[Tensor]:
    total = [weight.clone() for weight in models[0]]
    for model in models[1:]:
        torch._foreach_add_(total, model)
    torch._foreach_div_(total, len(models))
    return total


def partition_rows(labels: Tensor, clients: int, alpha: float) -> list[Tensor]:
    """Give the clients equal numbers of rows, with label distributions from Dir(alpha), like `dirichlet-per-client`."""
    random = np.random.default_rng(torch.initial_seed())
    unused = [random.permutation(np.flatnonzero(labels.numpy() == label)) for label in range(CLASSES)]
    partition = []
    for client in range(clients):
        size = (len(labels) + client) // clients
        shares = random.dirichlet([alpha] * CLASSES) + 1e-12
        rows: list[int] = []
        while len(rows) < size:
            shares *= [len(pool) > 0 for pool in unused]
            counts = random.multinomial(size - len(rows), shares / shares.sum())
            for label, count in enumerate(counts):
                rows += unused[label][:count].tolist()
                unused[label] = unused[label][count:]
        partition.append(torch.tensor(sorted(rows)))
    return partition


def draw_clients(partition: list[Tensor], count: int) -> list[Tensor]:
    return [partition[client] for client in torch.randperm(len(partition))[:count]]


def draw_samples(samples: Samples, rows: Tensor, count: int) -> Samples:
    """Draw from the given rows without replacement."""
    inputs, labels = samples
    drawn = rows[torch.randperm(len(rows))[:count]]
    return inputs[drawn], labels[drawn]


def split_batches(samples: Samples, batch_size: int) -> Iterable[Samples]:
    inputs, labels = samples
    return zip(inputs.split(batch_size), labels.split(batch_size))
