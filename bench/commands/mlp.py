"""An MLP whose parameters are one vector, and MNIST as tensors."""
import torch
from torch import Tensor, nn
from torch.nn.utils import parameters_to_vector, vector_to_parameters

from dataset_files import read_mnist
from training import Samples, Trainer, draw_samples


def load_samples(train: bool) -> Samples:
    pixels, labels = read_mnist(train)
    return torch.from_numpy(pixels), torch.from_numpy(labels)


def draw_loss_samples(train: Samples) -> Samples:
    """Return as many samples as Starling's estimate of `train_loss` reads before the last round: every 15th."""
    return draw_samples(train, torch.arange(len(train[1])), len(train[1]) // 15)


def create_model(first: int, second: int) -> nn.Module:
    return nn.Sequential(nn.Linear(784, first), nn.ReLU(inplace=True), nn.Linear(first, second), nn.ReLU(inplace=True), nn.Linear(second, 10))


def create_trainer(first: int, second: int) -> tuple[Trainer, Tensor]:
    """Return the trainer of an MLP with two hidden layers of these widths, and the vector of which its parameters are views."""
    model = create_model(first, second)
    weights = parameters_to_vector(model.parameters()).detach()
    vector_to_parameters(weights, model.parameters())
    return Trainer(model, evaluation_batch_size=1000), weights
