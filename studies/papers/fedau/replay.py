"""A plug-in that repeats the local training of one round from a saved model, and prints the norm of each client's update.

With the model LeNet, a plain PyTorch loop trains on the batches of the original run. With lenet5, Starling trains on them.
"""
import torch
from torch import Tensor, nn
from torch.nn.utils import parameters_to_vector, vector_to_parameters

import starling


class LeNet(nn.Sequential):
    def __init__(self) -> None:
        super().__init__(
            nn.Conv2d(3, 6, 5), nn.ReLU(), nn.MaxPool2d(2),
            nn.Conv2d(6, 16, 5), nn.ReLU(), nn.MaxPool2d(2),
            nn.Flatten(), nn.Linear(400, 120), nn.ReLU(), nn.Linear(120, 84), nn.ReLU(), nn.Linear(84, 10))


@torch.enable_grad()
def train_in_pytorch(f: starling.Local, x: Tensor) -> Tensor:
    model = LeNet()
    vector_to_parameters(x.clone(), model.parameters())
    optimizer = torch.optim.SGD(model.parameters(), f.rate)
    for batch in f.batches():
        optimizer.zero_grad()
        nn.functional.cross_entropy(model(batch.inputs), batch.labels.long()).backward()
        optimizer.step()
    return parameters_to_vector(model.parameters()).detach()


class Replay(starling.Algorithm):
    weighting = "uniform"
    round: int = 1871
    in_pytorch: bool = False

    def client(self, f: starling.Local, x: Tensor) -> dict[str, Tensor]:
        if f.round == self.round:
            y = train_in_pytorch(f, x) if self.in_pytorch else f.train(x)
            print(f"client {f.client} with {f.samples} samples: {(y - x).norm():.5g}")
        return dict(dx=torch.zeros_like(x))
