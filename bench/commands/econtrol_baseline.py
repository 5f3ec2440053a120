"""econtrol.yaml in plain PyTorch."""
import numpy as np
import torch
from torch import Tensor
from torch.nn.utils import parameters_to_vector

from mlp import create_trainer, draw_loss_samples, load_samples
from training import draw_samples, partition_rows

ROUNDS = 70
EVALUATE_EVERY = 35
CLIENTS = 10
BATCH_SIZE = 32
LEARNING_RATE = 0.05
KEPT_FRACTION = 0.1
ETA = 0.1


def compress_gradient(gradient: Tensor, error: Tensor, estimate: Tensor) -> tuple[Tensor, Tensor]:
    """Return the indices and values of a client's message. This updates the error and the estimate, and overwrites the gradient."""
    difference = gradient.sub_(estimate)
    corrected = difference.add(error, alpha=ETA)
    count = round(KEPT_FRACTION * len(corrected))
    # NumPy's selection is several times as fast as torch.topk.
    magnitudes = corrected.abs().numpy()
    threshold = np.partition(magnitudes, -count)[-count]
    indices = torch.from_numpy(np.flatnonzero(magnitudes >= threshold))
    values = corrected.index_select(0, indices)
    error += difference
    error.index_add_(0, indices, values, alpha=-1)
    estimate.index_add_(0, indices, values)
    return indices, values


torch.manual_seed(0)
train = load_samples(train=True)
test = load_samples(train=False)
loss_samples = draw_loss_samples(train)
partition = partition_rows(train[1], CLIENTS, alpha=0.5)
trainer, weights = create_trainer(1024, 200)
errors = torch.zeros(CLIENTS, len(weights))
estimates = torch.zeros_like(errors)
estimate_sum = torch.zeros_like(weights)
for round_number in range(1, ROUNDS + 1):
    for rows, error, estimate in zip(partition, errors, estimates):
        batch = draw_samples(train, rows, BATCH_SIZE)
        gradient = parameters_to_vector(trainer.compute_gradient(batch))
        if round_number == 1:
            estimate.copy_(gradient)
            estimate_sum += gradient
        else:
            indices, values = compress_gradient(gradient, error, estimate)
            estimate_sum.index_add_(0, indices, values)
    weights.sub_(estimate_sum, alpha=LEARNING_RATE / CLIENTS)
    if round_number % EVALUATE_EVERY == 0:
        trainer.record_metrics(round_number, train if round_number == ROUNDS else loss_samples, test)
trainer.save_results("econtrol")
