"""onebit.yaml in plain PyTorch. All clients share one copy of Adam's state."""
import torch
from torch import Tensor
from torch.nn.utils import parameters_to_vector

from mlp import create_trainer, draw_loss_samples, load_samples
from training import draw_samples, partition_rows

ROUNDS = 70
WARMUP_ROUNDS = 14
EVALUATE_EVERY = 35
CLIENTS = 10
BATCH_SIZE = 32
LEARNING_RATE = 0.001
BETA1 = 0.9
BETA2 = 0.999
EPSILON = 0.001


def compress_vector(vector: Tensor) -> Tensor:
    """Return the scaled signs of a vector, and leave the compression error in it."""
    scale = (vector.dot(vector) / len(vector)).sqrt()
    sent = torch.copysign(scale, vector)
    vector -= sent
    return sent


torch.manual_seed(0)
train = load_samples(train=True)
test = load_samples(train=False)
loss_samples = draw_loss_samples(train)
partition = partition_rows(train[1], CLIENTS, alpha=0.5)
trainer, weights = create_trainer(1024, 200)
momentum, second_moment, server_error, *errors = torch.zeros(3 + CLIENTS, len(weights))
for round_number in range(1, ROUNDS + 1):
    mean = torch.zeros_like(weights)
    for rows, error in zip(partition, errors):
        sent = parameters_to_vector(trainer.compute_gradient(draw_samples(train, rows, BATCH_SIZE)))
        if round_number > WARMUP_ROUNDS:
            error += sent.lerp_(momentum, BETA1)
            sent = compress_vector(error)
        mean.add_(sent, alpha=1 / CLIENTS)
    if round_number <= WARMUP_ROUNDS:
        momentum.lerp_(mean, 1 - BETA1)
        second_moment.lerp_(mean.square(), 1 - BETA2)
        denominator = second_moment.sqrt().add_(EPSILON)
    else:
        server_error += mean
        momentum = compress_vector(server_error)
    weights.addcdiv_(momentum, denominator, value=-LEARNING_RATE)
    if round_number % EVALUATE_EVERY == 0:
        trainer.record_metrics(round_number, train if round_number == ROUNDS else loss_samples, test)
trainer.save_results("onebit")
