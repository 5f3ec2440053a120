"""The plug-in of test_components.py. The test copies the examples that it imports next to it."""

import numpy as np
import torch
from compressors import LowRank, TopK  # noqa: F401
from fedproto import FedProto, net  # noqa: F401
from gossip import Choco, DFedSam  # noqa: F401
from torch import nn

import starling


def normed():
    return nn.Sequential(nn.Flatten(), nn.Linear(64, 8, bias=False), nn.BatchNorm1d(8), nn.Tanh(), nn.Linear(8, 10))


class Blobs(starling.Task):
    def model(self):
        return nn.Linear(4, 4)

    def data(self, train, client):
        random = torch.Generator().manual_seed(2 * client + train)
        y = torch.randint(4, (32,), generator=random)
        return torch.utils.data.TensorDataset(3 * torch.eye(4)[y] + torch.randn(32, 4, generator=random), y)


class AdamBlobs(Blobs):
    def optimizer(self, model, rate):
        return torch.optim.Adam(model.parameters(), rate)


class Average(starling.Algorithm):
    pass


class Solver(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=f.train(x) - x)


class Rows(starling.Algorithm):
    """FedAvg that weights the individual updates by their samples."""

    def init(self, x, layout):
        return dict(samples=0, client=0)

    def client(self, f, x):
        y = f.train(x)
        assert f.loss(y) < f.loss(x) and [tuple(tensor.shape) for tensor in f.named(y).values()] == [(10, 64), (10,)]
        return dict(dx=y - x, samples=f.samples, client=f.client)

    def server(self, t, x, *, dx: starling.Each, samples: starling.Each, client: starling.Each):
        assert client.tolist() == t.senders and t.steps == 2
        return dict(x=x + samples @ dx / samples.sum())


class Mixer(starling.Gossip):
    pass


class PushSum(starling.Gossip):
    push_sum = True

    def init(self, x, layout):
        return dict(w=1, share=0)

    def send(self, f, x, w):
        [batch] = f.batches()
        return dict(x=x, w=w, z=w * x - f.rate * f.gradient(x, batch), share=w)

    def mix(self, f, x, w, *, z: starling.Each, share):
        return dict(x=f.weights @ z / share, w=share)


class Chords(starling.Topology):
    hop: int = 2

    def graphs(self, nodes, rng):
        return [[(i, (i + hop) % nodes) for i in range(nodes)] for hop in (1, self.hop)]


class Funnel(starling.Topology):
    directed = True

    def graphs(self, nodes, rng):
        return [(i, (i + 1) % nodes) for i in range(nodes)] + [(2, 0)]


class Ring(starling.Topology):
    weight: float = 1 / 3

    def graphs(self, nodes, rng):
        return sum(self.weight * np.roll(np.eye(nodes), shift, 0) for shift in (-1, 0, 1))


class Turns(starling.Participation):
    def select(self, round, clients, rng):
        return np.arange(clients) % 2 == round % 2

    def probability(self, client):
        return 0.5


class Worst(starling.Participation):
    def select(self, round, clients, rng, losses):
        return np.argsort(losses)[-2:]


class Forgetful(starling.Gossip):
    def send(self, f, x):
        return dict(z=x)


class Counting(starling.Gossip):
    calls = 0

    def mix(self, f, x, *, z):
        self.calls += 1
        return dict(x=z / self.calls)
