"""
A client as the repositories of papers have it, a training loop of PyTorch over the parameters of a module: it moves into Starling as it is.

    starling run fedspeed.py ../fedspeed.yaml --set "model={ kind: Mlp }" --set "algorithm={ name: FedSpeedLoop }"
"""

import torch
from torch import nn

import starling


class Mlp(nn.Sequential):
    """The model of ../fedspeed.yaml."""

    def __init__(self, features, classes, hidden: int = 64):
        super().__init__(nn.Flatten(), nn.Linear(features, hidden), nn.ReLU(), nn.Linear(hidden, classes))


class FedSpeedLoop(starling.Algorithm):
    """FedSpeed (Sun et al., ICLR 2023) as a plain training loop. It equals fedspeed with the same rho, whose default there is 0.1."""

    lam: float = 10.0
    rho: float = 0.05
    weighting = "uniform"
    passes = 2

    def client(self, f, x, *, h):
        model, criterion = f.model(x), nn.CrossEntropyLoss()
        parameters = list(model.parameters())
        optimizer = torch.optim.SGD(parameters, lr=f.rate)
        start = [p.detach().clone() for p in parameters]
        dual = [part.view(p.shape) for part, p in zip(h.split([p.numel() for p in parameters]), parameters)]
        for inputs, labels, _ in f.batches():
            optimizer.zero_grad()
            criterion(model(inputs), labels.long()).backward()
            norm = torch.stack([p.grad.norm() for p in parameters]).norm() + 1e-7
            ascent = [self.rho / norm * p.grad for p in parameters]
            with torch.no_grad():
                for p, e in zip(parameters, ascent):
                    p.add_(e)
            optimizer.zero_grad()
            criterion(model(inputs), labels.long()).backward()
            with torch.no_grad():
                for p, e, s, d in zip(parameters, ascent, start, dual):
                    p.sub_(e)
                    p.grad.add_((p - s + d) / self.lam)
            optimizer.step()
        dx = f.pack(f.vector() - x)
        return dict(dx=dx, h=h + dx)

    def server(self, t, x, h, *, dx):
        h = h + t.participants / t.clients * dx
        return dict(x=x + dx + h, h=h)
