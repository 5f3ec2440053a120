
import torch
from torch import nn

class Net(nn.Sequential):
    def __init__(self, width=4, rate=0.25):
        super().__init__(
            nn.Conv2d(1, width, 3, padding=1), nn.BatchNorm2d(width), nn.ReLU(), nn.MaxPool2d(2),
            nn.Flatten(), nn.Dropout(rate), nn.Linear(16 * width, 10))

class Tied(nn.Module):
    def __init__(self):
        super().__init__()
        self.a = nn.Linear(4, 4)
        self.b = nn.Linear(4, 4)
        self.b.weight = self.a.weight
        self.norm = nn.BatchNorm1d(4)
        self.out = nn.Linear(4, 3)
        self.register_buffer("scale", torch.tensor([1.0, 2.0, 0.5, 3.0]))

    def forward(self, x):
        return self.out(self.norm(self.b(self.a(x * self.scale).tanh())))

class Sorting(nn.Linear):
    def __init__(self):
        super().__init__(64, 10)

    def forward(self, x):
        return super().forward(torch.cumsum(x.flatten(1), 1) / 64)

def own_key(cpu_backend="mine"):
    assert cpu_backend == "yours"
    return Net()
