"""The plug-in of test_methods.py."""
import copy

import numpy as np
import torch
from epidemic import Epidemic
from fedamp import FedAMP
from fedawe import FedAWE  # noqa: F401
from fedlc import FedLC, net  # noqa: F401
from fedproto import FedProto  # noqa: F401
from marina import Marina
from torch import nn
from torch.nn import functional as F

import starling


def normed(features, classes):
    return nn.Sequential(nn.Linear(features, 5), nn.BatchNorm1d(5), nn.Tanh(), nn.Linear(5, classes))


class Blobs(starling.Task):
    def model(self):
        return nn.Linear(3, 3)

    def data(self, train):
        return [(torch.eye(3)[i % 3] + i / 30, i % 3) for i in (range(31) if train else range(31, 62))]

    def loss(self, model, batch):
        return F.cross_entropy(model(batch[0]), batch[1])


class AdamBlobs(Blobs):
    def optimizer(self, model, rate):
        return torch.optim.Adam(model.parameters(), rate)


class KnownEpidemic(Epidemic):
    def graphs(self, nodes, rng):
        return super().graphs(nodes, np.random.default_rng(5))


class Star(starling.Topology):
    """The hub is the node with the most samples of the last class."""

    def graphs(self, nodes, rng, *, label_counts):
        return [(int(label_counts[:, -1].argmax()), node) for node in range(nodes)]


class LoggedMarina(Marina):
    def server(self, t, x, g, *, diff, full):
        t.log(dense=float(diff is None))
        return super().server(t, x, g, diff=diff, full=full)


class Everything(starling.Algorithm):
    """Uses every part, with random numbers. The server keeps the label counts that it has received."""

    def init(self, x, layout, *, clients):
        return dict(seen=torch.zeros(clients, 4), counts=torch.zeros(4), tag=torch.zeros(2))

    def sends(self, round, rng):
        return ["tag", "counts"] if round == 2 else ["x", "dx", *["tag"] * int(round == 3 or rng.random() < 0.5)]

    def message(self, t, client, seen):
        return dict(tag=torch.tensor([client, torch.rand(()) + seen[client, 0] / 100]))

    def client(self, f, x, tag):
        assert (tag is None, x is None) == ("tag" not in f.sends, "x" not in f.sends)
        assert tag is None or tag[0] == f.client
        if x is None:
            return dict(counts=f.label_counts)
        g = sum(f.gradient(x, batch) for batch in f.data(9))
        return dict(dx=f.train(x) - x - 0.01 * g * (f.momentum if tag is None else tag[1]))

    def server(self, t, x, seen, *, dx, counts: starling.Each):
        if counts is not None:
            seen[t.senders] = counts
        return dict(x=x if dx is None else x + dx, seen=seen)

    def personal(self, f, x):
        f.log(unseen=1)
        return f.train(x) + 0.01 * torch.randn_like(x)


class Tuned(starling.Algorithm):
    weighting = "uniform"

    def personal(self, f, x):
        return f.train(x) + 0.01 * f.client * f.round


class Measuring(starling.Algorithm):
    measures: bool = True

    def client(self, f, x):
        y = x.clone()
        for batch in f.batches():
            self.measure(f, y)
            y -= f.rate * f.gradient(y, batch)
            self.measure(f, y)
        f.log(steps=f.steps, counted=f.label_counts.sum() - f.samples, gap=f.loss(y, next(f.data(f.samples))) - f.loss(y))
        return dict(dx=y - x)

    def measure(self, f, y):
        if self.measures:
            for batch in f.data(5):
                f.gradient(2 * y, batch)


class Reading(starling.Algorithm):
    way: str = "batches"

    def client(self, f, x):
        model = f.model(x)
        batches = list(f.batches() if self.way == "batches" else f.data(7))
        f.log(checksum=torch.cat([batch.inputs[:, 0] for batch in batches])[:f.samples] @ torch.arange(float(f.samples)))
        for batch in batches:
            loss = model(batch.inputs).sum()
            if self.way in ("backward", "layers"):
                loss.backward()
        for batch in f.batches():
            (model[:] if self.way == "layers" else model)(batch.inputs).sum().backward()
        return dict(dx=0 * x)


class Accumulating(starling.Algorithm):
    def client(self, f, x):
        model = f.model(x)
        for _ in range(2):
            sum(model(batch.inputs).sum() for batch in f.batches()).backward()
        return dict(dx=0 * x)


class BySamples(starling.Algorithm):
    def server(self, t, x, *, dx: starling.Each):
        return dict(x=x + torch.tensor(t.samples) / sum(t.samples) @ dx)


class Distilling(starling.Algorithm):
    way: str = "copy"

    def client(self, f, x):
        if self.way == "first":
            teacher = copy.deepcopy(f.model(2 * x))
        if self.way == "in-turn":
            student = f.model(2 * x)
            teacher = copy.deepcopy(student)
        student = f.model(x)
        if self.way in ("copy", "server"):
            teacher = f.model(2 * x, copy=True)
        if self.way == "second":
            teacher = copy.deepcopy(f.model(2 * x))
        if self.way == "later":
            teacher = f.model(2 * x)
            teacher = copy.deepcopy(teacher)
        copy.deepcopy(student)
        if self.way == "first":
            both = [student, teacher]  # noqa: F841
        optimizer = torch.optim.SGD(student.parameters(), f.rate)
        for batch in f.batches():
            optimizer.zero_grad()
            F.mse_loss(student(batch.inputs), teacher(batch.inputs).detach() + batch.labels[:, None]).backward()
            optimizer.step()
        return dict(dx=f.vector() - x)

    def server(self, t, x, *, dx: starling.Each):
        models = [t.model(x + row, copy=self.way != "server") for row in dx]
        t.log(error=(nn.utils.parameters_to_vector(models[0].parameters()) - (x + dx[0])).norm())
        return dict(x=x + dx.mean(0))


class Teaching(starling.Algorithm):
    def server(self, t, x, *, dx):
        student = t.model(x).train()
        averaged = student[1].running_mean.clone()
        student(torch.randn(8, 4))
        teacher = t.model(x, copy=True)
        t.log(teacher=(teacher[1].running_mean - averaged).norm(), student=(student[1].running_mean - averaged).norm())
        return dict(x=x + dx)


class Skipping(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=f.pack(0.1 * x) if f.round == 1 else 0.1 * x)


class Ignored(starling.Gossip):
    def send(self, f, x):
        return dict(x=x, z=f.train(x))

    def personal(self, x):
        return 0 * x


def ask(algorithm):
    return algorithm.sends(1, None)


class Helpers(starling.Algorithm):
    weighting = "uniform"

    """Its own helpers have the names of Starling's methods."""

    def message(self, t, client, x):
        return x

    def sends(self, round, rng):
        return 1

    def server(self, t, x, *, dx):
        return dict(x=self.message(t, 0, x) + ask(self) * dx)


class WrongMessage(FedAMP):
    way: str = "name"

    def message(self, t, client, models):
        if self.way == "change":
            models[client] += 1
        if self.way == "samples":
            return t.samples
        return dict(u=models) if self.way == "shape" else dict(v=models[client])


class WrongArguments(FedAMP):
    def message(self, t, models):
        return dict(u=models[0])


class WrongSends(Marina):
    way: str = "name"
    calls = 0

    def sends(self, round, rng):
        self.calls += 1
        return {"name": ["ful"], "none": ["x"], "text": "full", "state": ["full" if self.calls == 1 else "diff"]}[self.way]


class Huge(FedAMP):
    def init(self, x, layout):
        return dict(u=torch.zeros(1 << 20))
