"""asynchronous.yaml in plain PyTorch. Updates arrive in the order of their dispatches, and time is not simulated."""
from collections import deque

import torch

from mlp import create_trainer, draw_loss_samples, load_samples
from training import draw_clients, draw_samples, split_batches

ROUNDS = 1000
EVALUATE_EVERY = 10
CLIENTS = 200
CONCURRENCY = 10
STEPS = 5
BATCH_SIZE = 32
LEARNING_RATE = 0.1

torch.manual_seed(0)
train = load_samples(train=True)
test = load_samples(train=False)
loss_samples = draw_loss_samples(train)
partition = list(torch.randperm(len(train[1])).chunk(CLIENTS))
trainer, weights = create_trainer(200, 200)
model = weights.clone()
dispatched = deque([model] * CONCURRENCY)
for round_number in range(1, ROUNDS + 1):
    start = dispatched.popleft()
    weights.copy_(start)
    [rows] = draw_clients(partition, count=1)
    for batch in split_batches(draw_samples(train, rows, STEPS * BATCH_SIZE), BATCH_SIZE):
        trainer.move_weights(trainer.compute_gradient(batch), -LEARNING_RATE)
    model = model.add(weights.sub_(start), alpha=1 / CONCURRENCY)
    dispatched.append(model)
    if round_number % EVALUATE_EVERY == 0:
        weights.copy_(model)
        trainer.record_metrics(round_number, train if round_number == ROUNDS else loss_samples, test)
trainer.save_results("asynchronous")
