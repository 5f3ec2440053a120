"""fedau.yaml in plain PyTorch."""
import torch

from mlp import create_trainer, draw_loss_samples, load_samples
from training import draw_samples, partition_rows, split_batches

ROUNDS = 12
CLIENTS = 100
PARTICIPANTS = 10
BATCH_SIZE = 50
LEARNING_RATE = 0.1

torch.manual_seed(0)
train = load_samples(train=True)
test = load_samples(train=False)
loss_samples = draw_loss_samples(train)
partition = partition_rows(train[1], CLIENTS, alpha=0.5)
trainer, weights = create_trainer(200, 200)
counts = [0] * CLIENTS
last_rounds = [0] * CLIENTS
for round_number in range(1, ROUNDS + 1):
    start = weights.clone()
    total = torch.zeros_like(weights)
    for client in torch.randperm(CLIENTS)[:PARTICIPANTS].tolist():
        weights.copy_(start)
        rows = partition[client]
        for batch in split_batches(draw_samples(train, rows, len(rows)), BATCH_SIZE):
            trainer.move_weights(trainer.compute_gradient(batch), -LEARNING_RATE)
        mean_interval = last_rounds[client] / counts[client] if counts[client] else 1
        total.add_(weights.sub_(start), alpha=mean_interval)
        counts[client] += 1
        last_rounds[client] = round_number
    torch.add(start, total, alpha=1 / CLIENTS, out=weights)
    trainer.record_metrics(round_number, train if round_number == ROUNDS else loss_samples, test)
trainer.save_results("fedau")
