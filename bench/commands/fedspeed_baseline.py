"""fedspeed.yaml in plain PyTorch."""
import torch
from torch import Tensor

from mlp import create_trainer, load_samples
from training import Samples, Trainer, compute_norm, draw_samples, partition_rows, split_batches

ROUNDS = 12
CLIENTS = 100
PARTICIPANTS = 10
BATCH_SIZE = 50
LEARNING_RATE = 0.1
LOSS_SAMPLES = 4000
LAMBDA = 10
RHO = 0.1


def train_client(trainer: Trainer, weights: Tensor, centre: Tensor, samples: Samples) -> None:
    """Update the weights in place with perturbed gradients and a proximal term."""
    for batch in split_batches(samples, BATCH_SIZE):
        before = weights.clone()
        gradient = trainer.compute_gradient(batch)
        trainer.move_weights(gradient, RHO / (compute_norm(gradient) + 1e-7))
        perturbed = trainer.compute_gradient(batch)
        torch.lerp(before, centre, LEARNING_RATE / LAMBDA, out=weights)
        trainer.move_weights(perturbed, -LEARNING_RATE)


torch.manual_seed(0)
train = load_samples(train=True)
test = load_samples(train=False)
partition = partition_rows(train[1], CLIENTS, alpha=0.5)
evaluated = draw_samples(train, torch.cat(partition), LOSS_SAMPLES)
trainer, weights = create_trainer(200, 200)
corrections: dict[int, Tensor] = {}
mean_correction = torch.zeros_like(weights)
for round_number in range(1, ROUNDS + 1):
    start = weights.clone()
    total = torch.zeros_like(weights)
    for client in torch.randperm(CLIENTS)[:PARTICIPANTS].tolist():
        weights.copy_(start)
        rows = partition[client]
        centre = start - corrections.get(client, 0)
        train_client(trainer, weights, centre, draw_samples(train, rows, len(rows)))
        corrections[client] = weights - centre
        total += weights.sub_(start)
    mean_correction += total / CLIENTS
    weights.copy_(start + total / PARTICIPANTS + mean_correction)
    trainer.record_metrics(round_number, evaluated, test)
trainer.save_results("fedspeed")
