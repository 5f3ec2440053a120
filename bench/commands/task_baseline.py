"""task.yaml in plain PyTorch. Training samples come from a DataLoader, and evaluation samples are transformed once."""
import math

import torch
from torch.utils.data import DataLoader, Dataset, Subset

from lenet import EVALUATION_BATCH_SIZE, create_fast_lenet
from training import Samples, Trainer, draw_clients, partition_rows
from vision_data import BinaryCifar10

ROUNDS = 24
LOSS_SAMPLES = 1024
"""Starling's default of `data.loss_samples` for a task."""


def transform_samples(dataset: Dataset) -> Samples:
    images, labels = zip(*DataLoader(dataset, EVALUATION_BATCH_SIZE))
    return torch.cat(images).contiguous(memory_format=torch.channels_last), torch.cat(labels)


torch.manual_seed(0)
dataset = BinaryCifar10(train=True)
partition = partition_rows(torch.tensor(dataset.targets), clients=100, alpha=0.5)
spacing = math.ceil(len(dataset) / LOSS_SAMPLES)
loss_rows = torch.cat([rows[::spacing] for rows in partition])
train = transform_samples(Subset(dataset, loss_rows.tolist()))
test = transform_samples(BinaryCifar10(train=False))
model = create_fast_lenet()
trainer = Trainer(model, EVALUATION_BATCH_SIZE)
for _ in range(ROUNDS):
    subsets = [Subset(dataset, rows.tolist()) for rows in draw_clients(partition, count=10)]
    loaders = [DataLoader(subset, batch_size=32, shuffle=True) for subset in subsets]
    trainer.train_round(loaders, learning_rate=0.1)
trainer.record_metrics(ROUNDS, train, test)
trainer.save_results("task")
