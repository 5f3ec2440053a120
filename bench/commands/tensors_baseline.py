"""tensors.yaml in plain PyTorch."""
import torch

from mlp import create_trainer, load_samples
from training import draw_clients, draw_samples, split_batches

ROUNDS = 40
CLIENTS = 200
PARTICIPANTS = 30
STEPS = 5
BATCH_SIZE = 32
LOSS_SAMPLES = 1024

torch.manual_seed(0)
train = load_samples(train=True)
test = load_samples(train=False)
partition = list(torch.randperm(len(train[1])).chunk(CLIENTS))
trainer, _ = create_trainer(200, 200)
for _ in range(ROUNDS):
    drawn = [draw_samples(train, rows, STEPS * BATCH_SIZE) for rows in draw_clients(partition, PARTICIPANTS)]
    trainer.train_round([split_batches(samples, BATCH_SIZE) for samples in drawn], learning_rate=0.1)
trainer.record_metrics(ROUNDS, draw_samples(train, torch.cat(partition), LOSS_SAMPLES), test)
trainer.save_results("tensors")
