"""dfedsam.yaml in plain PyTorch."""
import torch
from torch import Tensor

from lenet import EVALUATION_BATCH_SIZE, augment_images, create_fast_lenet, load_images
from training import Samples, Trainer, average_models, compute_norm, draw_samples, partition_rows, split_batches

ROUNDS = 30
EVALUATE_EVERY = 30
NODES = 16
STEPS = 5
BATCH_SIZE = 32
LEARNING_RATE = 0.1
RHO = 0.01


def train_node(trainer: Trainer, node: list[Tensor], samples: Samples) -> None:
    """Update the node's weights in place with sharpness-aware minimisation."""
    for batch in split_batches(samples, BATCH_SIZE):
        trainer.load_weights(node)
        gradient = list(trainer.compute_gradient(batch))
        trainer.move_weights(gradient, RHO / (compute_norm(gradient) + 1e-12))
        torch._foreach_add_(node, trainer.compute_gradient(batch), alpha=-LEARNING_RATE)


def evaluate_nodes(trainer: Trainer, nodes: list[list[Tensor]], test: Samples) -> float:
    """Return the mean test accuracy of the nodes."""
    total = 0.0
    for node in nodes:
        trainer.load_weights(node)
        _, accuracy = trainer.evaluate_samples(test)
        total += accuracy
    return total / len(nodes)


torch.manual_seed(0)
train = load_images(train=True)
test = load_images(train=False)
partition = partition_rows(train[1], NODES, alpha=0.5)
model = create_fast_lenet()
trainer = Trainer(model, EVALUATION_BATCH_SIZE)
nodes = [trainer.copy_weights() for _ in partition]
for round_number in range(1, ROUNDS + 1):
    for node, rows in zip(nodes, partition):
        samples = draw_samples(train, rows, STEPS * BATCH_SIZE)
        train_node(trainer, node, augment_images(samples))
    nodes = [average_models([nodes[i - 1], nodes[i], nodes[(i + 1) % NODES]]) for i in range(NODES)]
    if round_number % EVALUATE_EVERY == 0:
        node_accuracy = evaluate_nodes(trainer, nodes, test)
        mean = average_models(nodes)
        distance = sum(compute_norm(torch._foreach_sub(node, mean)) ** 2 for node in nodes) / NODES
        trainer.load_weights(mean)
        trainer.record_metrics(round_number, train, test, mean_node_accuracy=node_accuracy, consensus_distance=distance)
trainer.save_results("dfedsam")
