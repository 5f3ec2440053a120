"""The plug-in of AllRoutesTests. Its algorithms and its compressor have state, which a resumed run and a server must restore."""

import torch
from torch import nn

import starling


class Net(nn.Sequential):
    def __init__(self, features, classes):
        super().__init__(nn.Flatten(), nn.Linear(features, 6), nn.ReLU(), nn.Dropout(0.2), nn.Linear(6, classes))


class Controlled(starling.Algorithm):
    def client(self, f, x, c, *, ci):
        y = x.clone()
        for batch in f.batches():
            y -= f.rate * (f.gradient(y, batch) - ci + c)
        new = ci - c - (y - x) / (f.steps * f.rate)
        f.log(drift=(y - x).norm().item())
        return dict(dx=y - x, dc=new - ci, ci=new)

    def server(self, t, x, c, *, dx, dc):
        return dict(x=x + dx, c=c + t.participants / t.clients * dc)


class Extrapolated(starling.Gossip):
    def init(self, x, layout):
        return dict(last=x)

    def send(self, f, x, last):
        z = f.train(x + 0.3 * (x - last))
        return dict(x=x, last=z, z=z)

    def mix(self, f, x, last, *, z):
        return dict(x=z, last=last)


class Dithered(starling.Compressor):
    def init(self, layout, rng):
        return dict(residual=torch.zeros(layout.dim))

    def encode(self, v, layout, rng, *, residual):
        values = (v + residual + 1e-3 * torch.randn(layout.dim, generator=rng)).half()
        return dict(values=values, residual=v + residual - values.float())

    def decode(self, layout, rng, *, values):
        return values.float()
