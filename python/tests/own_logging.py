"""The plug-in of test_logging.py."""

import os

import torch
from torch import nn

import starling

CALLS = []


def net():
    return nn.Sequential(nn.Flatten(), nn.Linear(64, 10))


class Silent(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=f.train(x) - x)


class Drift(starling.Algorithm):
    def client(self, f, x):
        dx = f.train(x) - x
        f.log(drift=dx.norm())
        for call in range(f.client + 1):
            f.log(call=call)
        if f.round >= 2 and f.client >= 2:
            f.log(added=f.round * f.client)
        return dict(dx=dx)

    def server(self, t, x, *, dx):
        t.log(update=dx.norm(), gap=float("inf") if t.round == 2 else 1)
        return dict(x=x + dx)


class Nodes(starling.Gossip):
    phases = 2

    def send(self, f, x):
        f.log(both=f.client + f.phase)
        return dict(x=x, z=f.train(x))

    def mix(self, f, x, *, z):
        f.log(both=10, drift=(z - x).norm())
        return dict(x=z)


class Repeated(starling.Algorithm):
    """It changes a global variable, so the check for hidden state repeats its first call."""

    def server(self, t, x, *, dx):
        CALLS.append(t.round)
        t.log(calls=len(CALLS), process=os.getpid())
        return dict(x=x + dx)


class Steps(starling.Task):
    def model(self):
        return nn.Linear(4, 4)

    def data(self, train):
        return torch.utils.data.TensorDataset(torch.eye(4).repeat(8, 1) * (1 if train else 2), torch.arange(4).repeat(8))

    def loss(self, model, batch, step):
        step.log(position=10 * step.round + step.number)
        return nn.functional.cross_entropy(model(batch[0]), batch[1])


class Fit(Steps):
    def fit(self, model, loader, step):
        step.log(position=step.round + step.client)
        for batch in loader:
            model.bias.data += step.rate


class Wrong(starling.Algorithm):
    key: str = "fine"
    size: int = 1
    count: int = 0

    def client(self, f, x):
        f.log(**{self.key: x[:self.size]}, **{f"n{f.round}_{i}": i for i in range(self.count)})
        return dict(dx=x)

    def server(self, t, x, *, dx):
        t.log(shared=1)
        return dict(x=x)
