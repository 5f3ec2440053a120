"""dpsgd.yaml in plain PyTorch. The norms of the samples' gradients follow from each layer's inputs and deltas, as in ghost clipping."""
import torch
from torch import Tensor, nn
from torch.nn.functional import cross_entropy

from mlp import create_trainer, load_samples
from training import Samples, Trainer, draw_clients, draw_samples

ROUNDS = 10
CLIENTS = 200
PARTICIPANTS = 30
STEPS = 5
BATCH_SIZE = 32
LEARNING_RATE = 0.1
CLIP = 1
NOISE_MULTIPLIER = 1


def sum_clipped_gradients(trainer: Trainer, batch: Samples) -> list[Tensor]:
    values, labels = batch
    trainer.gradient_count += len(labels)
    inputs, outputs = [], []
    for layer in trainer.model.children():
        if isinstance(layer, nn.Linear):
            inputs.append(values.detach())
            values = layer(values)
            outputs.append(values)
        else:
            values = values.relu()
    deltas = torch.autograd.grad(cross_entropy(values, labels, reduction="sum"), outputs)
    squares = torch.stack([(x.square().sum(1) + 1) * delta.square().sum(1) for x, delta in zip(inputs, deltas)]).sum(0)
    factors = (CLIP / squares.sqrt()).clamp(max=1)[:, None]
    scaled = [delta * factors for delta in deltas]
    return [part for x, delta in zip(inputs, scaled) for part in (delta.T @ x, delta.sum(0))]


torch.manual_seed(0)
train = load_samples(train=True)
test = load_samples(train=False)
partition = list(torch.randperm(len(train[1])).chunk(CLIENTS))
trainer, weights = create_trainer(200, 200)
noise = torch.empty_like(weights)
for _ in range(ROUNDS):
    start = weights.clone()
    total = torch.zeros_like(weights)
    for rows in draw_clients(partition, PARTICIPANTS):
        weights.copy_(start)
        for _ in range(STEPS):
            trainer.move_weights(sum_clipped_gradients(trainer, draw_samples(train, rows, BATCH_SIZE)), -LEARNING_RATE / BATCH_SIZE)
            weights.add_(noise.normal_(), alpha=LEARNING_RATE * NOISE_MULTIPLIER * CLIP / BATCH_SIZE)
        total += weights
    weights.copy_(total / PARTICIPANTS)
trainer.record_metrics(ROUNDS, train, test)
trainer.save_results("dpsgd")
