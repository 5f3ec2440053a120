"""The plug-in of test_interface.py. The test copies powersgd.py next to it."""

import copy
import itertools

import torch
from powersgd import PowerSGD
from torch import nn

import starling


def normed():
    return nn.Sequential(nn.Flatten(), nn.Linear(4, 6, bias=False), nn.BatchNorm1d(6), nn.Tanh(), nn.Linear(6, 4))


class Blobs(starling.Task):
    def model(self):
        return nn.Linear(4, 4)

    def data(self, train):
        return torch.utils.data.TensorDataset(torch.randn(60, 4, generator=torch.Generator().manual_seed(1 - train)), torch.arange(60) % 4)


class OwnOptimiser(Blobs):
    def optimizer(self, model, rate):
        return torch.optim.SGD(model.parameters(), rate)


class KnownStart(PowerSGD):
    def init(self, layout, rng):
        return super().init(layout, torch.Generator().manual_seed(0))


class Counting(starling.Compressor):
    """Fails unless each client gets back its own state of the previous round. It does not send that state."""

    def init(self, layout, rng):
        return dict(last=0, owner=torch.tensor(-1, dtype=torch.int8))

    def encode(self, v, layout, rng, *, round, client, last, owner):
        is_first = round == 1
        assert is_first or (last, owner) == (round - 1, client)
        return dict(v=v.half(), mark=10 * round + client, last=round, owner=owner.fill_(client))

    def decode(self, layout, rng, *, round, client, v, mark):
        assert mark == 10 * round + client
        return v.float()


class Packing(starling.Gossip):
    def send(self, f, x):
        return dict(x=x, z=f.pack(f.train(x)))


class Still(starling.Algorithm):
    def server(self, t, x, *, dx):
        return dict(x=x)


class Once(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=f.train(x) - x)


class Twice(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=f.train(f.train(x), draw=1) - x)


class Interleaved(starling.Algorithm):
    def client(self, f, x):
        y = x.clone()
        list(zip(f.batches(), f.batches(draw=2)))
        for batch in itertools.chain(f.batches(), f.batches(draw=1)):
            y -= f.rate * f.gradient(y, batch)
        return dict(dx=y - x)


class Backwards(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=f.train(x, draw=-1))


class Weighted(starling.Algorithm):
    def init(self, x, layout, *, clients):
        return dict(sizes=torch.zeros(clients))

    def server(self, t, x, sizes, *, dx: starling.Each):
        weights = torch.tensor(copy.deepcopy(t).samples, dtype=torch.float32)
        sizes[t.senders] = weights
        t.log(length=len(sizes))
        return dict(x=x + weights @ dx / weights.sum(), sizes=sizes)


class Probing(Once):
    """Disturbs the server's module in ways that must not reach the clients."""

    def server(self, t, x, *, dx):
        model = t.model(x + dx)
        t.log(score=model(torch.ones(1, 4))[0, 0])
        model.train()(torch.eye(4)).sum().backward()
        model.eval().requires_grad_(False)
        return dict(x=t.vector())
