"""
Short versions of known algorithms: starling run algorithms.py FILE --set "algorithm={ name: Scaffold }"

Under schedule.staleness, Scaffold and FedSpeed differ from the built-ins, because the weights also scale their server state.
"""

import torch
from torch import nn
from torch.nn import functional as F

import starling


class Linear(nn.Sequential):
    """A linear model."""

    def __init__(self, features, classes):
        super().__init__(nn.Flatten(), nn.Linear(features, classes))


class FedAvg(starling.Algorithm):
    """FedAvg. It equals the built-in fedavg."""


class FedProx(starling.Algorithm):
    """FedProx (Li et al., MLSys 2020)."""

    mu: float = 0.1
    weighting = "uniform"       # as for the built-in fedprox

    def client(self, f, x):
        y = x.clone()
        for batch in f.batches():
            y -= f.rate * (f.gradient(y, batch) + self.mu * (y - x))
        return dict(dx=y - x)


class Scaffold(starling.Algorithm):
    """SCAFFOLD with option II (Karimireddy et al., ICML 2020)."""

    server_rate: float = 1.0
    weighting = "uniform"       # c is the plain mean of the clients' ci
    feeds_error_back = True     # ci carries the compression error into the next update

    def client(self, f, x, c, *, ci):
        y = x.clone()
        for batch in f.batches():
            y -= f.rate * (f.gradient(y, batch) - ci + c)
        dx = f.pack(y - x)      # the update as the server receives it
        new = ci - c - dx / (f.steps * f.rate)
        return dict(dx=dx, dc=new - ci, ci=new)

    def server(self, t, x, c, *, dx, dc):
        return dict(x=x + self.server_rate * dx, c=c + t.participants / t.clients * dc)


class FedSpeed(starling.Algorithm):
    """FedSpeed (Sun et al., ICLR 2023)."""

    weighting = "uniform"
    lam: float = 10.0
    rho: float = 0.1
    alpha: float = 1.0
    passes = 2

    def client(self, f, x, *, h):
        y = x.clone()
        for batch in f.batches():
            g = f.gradient(y, batch)
            ascended = f.gradient(y + self.rho / (g.norm() + 1e-7) * g, batch)
            y -= f.rate * ((1 - self.alpha) * g + self.alpha * ascended + (y - x + h) / self.lam)
        dx = f.pack(y - x)
        return dict(dx=dx, h=h + dx)

    def server(self, t, x, h, *, dx):
        h = h + t.participants / t.clients * dx
        return dict(x=x + dx + h, h=h)


class Adam(starling.Algorithm):
    """FedAvg with a new Adam optimiser on each client. It differs from the built-in adam, whose server takes Adam's steps."""

    def client(self, f, x):
        model = f.model(x)
        optimizer = torch.optim.Adam(model.parameters(), lr=f.rate)
        for inputs, labels, _ in f.batches():
            optimizer.zero_grad()
            F.cross_entropy(model(inputs), labels.long()).backward()
            optimizer.step()
        return dict(dx=f.vector() - x)
