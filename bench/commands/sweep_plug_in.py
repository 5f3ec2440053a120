"""The plug-in of sweep.yaml: FedProx and a small MLP."""
import starling
from torch import Tensor, nn


class Perceptron(nn.Sequential):
    def __init__(self) -> None:
        super().__init__(nn.Flatten(), nn.Linear(64, 64), nn.ReLU(), nn.Linear(64, 10))


class Proximal(starling.Algorithm):
    mu: float = 0.1

    def client(self, f: starling.Local, x: Tensor) -> dict[str, Tensor]:
        y = x.clone()
        for batch in f.batches():
            direction = f.gradient(y, batch) + self.mu * (y - x)
            y -= f.rate * direction
        return dict(dx=y - x)
