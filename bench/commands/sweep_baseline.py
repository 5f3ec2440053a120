"""The sweep of sweep.yaml over seeds and Dirichlet concentrations in plain PyTorch, in one process."""
from collections.abc import Callable

import torch
from torch import Tensor, nn

from dataset_files import read_digits
from training import Samples, Trainer, draw_clients, draw_samples, partition_rows, split_batches

ROUNDS = 60
SEEDS = 5
ALPHAS = (0.1, 0.3, 1, 10)
STEPS = 4
BATCH_SIZE = 16
TEST_FRACTION = 0.2
LEARNING_RATE = 0.1
MU = 0.1

Round = Callable[[Trainer, list[Samples]], None]
"""Trains for one round, given the samples of each participant."""


def train_sequentially(trainer: Trainer, drawn: list[Samples]) -> None:
    trainer.train_round([split_batches(samples, BATCH_SIZE) for samples in drawn], LEARNING_RATE, MU)


def run_experiment(inputs: Tensor, labels: Tensor, seed: int, alpha: float, train_round: Round) -> None:
    torch.manual_seed(seed)
    test_count = int(TEST_FRACTION * len(labels))
    test_rows, train_rows = torch.randperm(len(labels)).tensor_split([test_count])
    train = inputs[train_rows], labels[train_rows]
    test = inputs[test_rows], labels[test_rows]
    partition = partition_rows(train[1], clients=20, alpha=alpha)
    model = nn.Sequential(nn.Linear(64, 64), nn.ReLU(), nn.Linear(64, 10))
    trainer = Trainer(model, evaluation_batch_size=len(labels))
    for round_number in range(1, ROUNDS + 1):
        drawn = [draw_samples(train, rows, STEPS * BATCH_SIZE) for rows in draw_clients(partition, count=10)]
        train_round(trainer, drawn)
        trainer.record_metrics(round_number, train, test)
    trainer.save_results(f"alpha-{alpha}-seed-{seed}")


def run_sweep(train_round: Round) -> None:
    pixels, digits = map(torch.from_numpy, read_digits())
    for seed in range(SEEDS):
        for alpha in ALPHAS:
            run_experiment(pixels, digits, seed, alpha, train_round)


if __name__ == "__main__":
    run_sweep(train_sequentially)
