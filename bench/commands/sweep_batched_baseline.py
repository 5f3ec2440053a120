"""sweep_baseline.py with all participants of a round in one batched matrix multiplication."""
import torch
from torch.nn.functional import cross_entropy

from sweep_baseline import BATCH_SIZE, LEARNING_RATE, MU, run_sweep
from training import Samples, Trainer


def train_together(trainer: Trainer, drawn: list[Samples]) -> None:
    start = [weight.expand(len(drawn), *weight.shape) for weight in trainer.weights]
    weights = [weight.clone().requires_grad_() for weight in start]
    hidden_weight, hidden_bias, output_weight, output_bias = weights
    input_batches, label_batches = (torch.stack(parts).split(BATCH_SIZE, dim=1) for parts in zip(*drawn))
    for inputs, labels in zip(input_batches, label_batches):
        hidden = torch.baddbmm(hidden_bias[:, None], inputs, hidden_weight.mT).relu()
        logits = torch.baddbmm(output_bias[:, None], hidden, output_weight.mT)
        loss = len(drawn) * cross_entropy(logits.flatten(0, 1), labels.flatten())
        gradient = torch.autograd.grad(loss, weights)
        trainer.gradient_count += labels.numel()
        with torch.no_grad():
            torch._foreach_lerp_(weights, start, LEARNING_RATE * MU)
            torch._foreach_add_(weights, gradient, alpha=-LEARNING_RATE)
    trainer.load_weights([weight.detach().mean(0) for weight in weights])


run_sweep(train_together)
