"""Programs whose results must not depend on model.cpu_backend."""

import os

import torch
from torch import nn
from torch.nn import functional as F
from torch.nn.utils import prune
from torch.utils.data import TensorDataset

import starling


def readings(train: bool = True, offset: float = 0.0, scale: float = 3.0):
    x = torch.randn(400, 6, generator=torch.Generator().manual_seed(int(train)))
    return TensorDataset(offset + scale * x, (x[:, 0] < -0.67).long())


class Buckets(nn.Module):
    """The indices are 1 to 5, so row 0 must keep its zeros."""

    def __init__(self):
        super().__init__()
        self.table = nn.Embedding(6, 4)
        nn.init.zeros_(self.table.weight)
        self.head = nn.Linear(24, 2)

    def forward(self, x):
        return self.head(self.table((x.clamp(-2, 2) + 3).long()).flatten(1))


class FirstBatch(nn.Module):
    """Initialises its shift and gain from the first batch, as ActNorm does."""

    def __init__(self):
        super().__init__()
        self.shift = nn.Parameter(torch.zeros(()))
        self.gain = nn.Parameter(torch.ones(()))
        self.head = nn.Linear(6, 2)
        self.is_ready = False

    def forward(self, x):
        if not self.is_ready:
            self.shift.data.copy_(x.mean())
            self.gain.data.copy_(1 / x.std())
            self.is_ready = True
        return self.head(((x - self.shift) * self.gain).tanh())


def pruned():
    """The mask must keep the largest fifth of the initial weights."""
    first = prune.l1_unstructured(nn.Linear(6, 100), "weight", 0.8)
    return nn.Sequential(first, nn.ReLU(), nn.Linear(100, 2))


def pruned_with_seed():
    torch.manual_seed(0)
    return pruned()


class Centred(nn.Module):
    """Subtracts its initial function, so its outputs must start at zero and its loss at log 2."""

    def __init__(self):
        super().__init__()
        self.layer = nn.Linear(6, 2, bias=False)
        self.register_buffer("initial", self.layer.weight.detach().clone())

    def forward(self, x):
        return self.layer(x) - nn.functional.linear(x, self.initial)


def tied_by_storage():
    """The decoder's weight must stay the transpose of the encoder's."""
    encoder = nn.Linear(6, 4)
    decoder = nn.Linear(4, 6)
    decoder.weight = nn.Parameter(encoder.weight.t())
    return nn.Sequential(encoder, nn.ReLU(), decoder, nn.Linear(6, 2))


def tied_by_parameter():
    first, second = nn.Linear(6, 6), nn.Linear(6, 6)
    second.weight = first.weight
    return nn.Sequential(first, nn.ReLU(), second, nn.Linear(6, 2))


def images(count, side, seed):
    labels = torch.arange(count) % 4
    pixels = torch.randn(count, 4, side, side, generator=torch.Generator().manual_seed(seed))
    return list(zip(pixels + torch.eye(4)[labels].view(-1, 4, 1, 1), labels.tolist()))


class Plain(starling.Task):
    def model(self):
        return nn.Sequential(nn.Conv2d(4, 8, 3), nn.ReLU(), nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(8, 4))

    def data(self, train):
        return images(96, 8, int(train))


class LargerTestImages(Plain):
    def data(self, train):
        return images(96, 8 if train else 10, int(train))


class SizePerSite(Plain):
    def data(self, train, client):
        return images(48, 8 + 2 * client if train else 8, 2 * client + train)


class SomeUnlabelled(Plain):
    def data(self, train):
        return [(x, -100 if train and i % 10 == 9 else y) for i, (x, y) in enumerate(images(96, 8, int(train)))]


class Standardise(nn.Module):
    mean = 0.0
    deviation = 1.0

    def forward(self, x):
        return (x - self.mean) / self.deviation


class FittedScaler(Plain):
    def __init__(self):
        self.scaler = Standardise()

    def model(self):
        return nn.Sequential(self.scaler, super().model())

    def data(self, train):
        training, test = ([(30 * x + 120, y) for x, y in images(96, 8, seed)] for seed in (1, 0))
        pixels = torch.stack([x for x, _ in training])
        self.scaler.mean = pixels.mean().item()
        self.scaler.deviation = pixels.std().item()
        return training if train else test


class WithDropout(Plain):
    def model(self):
        return nn.Sequential(nn.Flatten(), nn.Linear(256, 32), nn.Tanh(), nn.Dropout(0.5), nn.Linear(32, 4))


def net(features, classes):
    return nn.Sequential(nn.Flatten(), nn.Linear(features, 16), nn.ReLU(), nn.Linear(16, classes))


class Peek(starling.Algorithm):
    """The extra results are discarded, so `peeks` must not change the result."""

    peeks: bool = True

    def client(self, f, x):
        model = f.model(x)
        for batch in f.batches():
            if self.peeks:
                f.gradient(x, batch)
            model.zero_grad()
            F.cross_entropy(model(batch.inputs), batch.labels.long()).backward()
            if self.peeks and batch.number == 1:
                f.train(x)
                f.loss(x)
            for p in model.parameters():
                p.data -= f.rate * p.grad
        return dict(dx=f.vector() - x)


class WarmUp(starling.Compressor):
    """Starts to take signs after twelve messages."""

    calls = 0

    def encode(self, v, layout, rng):
        self.calls += 1
        return dict(v=v if self.calls <= 12 else v.sign() * v.abs().mean())

    def decode(self, layout, rng, *, v):
        return v


class SiteNet(nn.Module):
    def __init__(self):
        super().__init__()
        self.mean = float(os.environ.get("SITE_MEAN", 0))
        self.layers = nn.Sequential(nn.Linear(4, 8), nn.Tanh(), nn.Linear(8, 2))

    def forward(self, x):
        return self.layers(x - self.mean)


class FittedBuffer(Plain):
    def __init__(self):
        self.scaler = Standardise()
        self.scaler.register_buffer("shift", torch.zeros(()))
        self.scaler.register_forward_pre_hook(lambda layer, inputs: inputs[0] - layer.shift)

    def model(self):
        return nn.Sequential(self.scaler, super().model())

    def data(self, train):
        self.scaler.shift.fill_(120)
        return [(x + 120, y) for x, y in super().data(train)]


class HiddenScaler(Plain):
    """No variable shows what `data` has set, so only real outputs and gradients can."""

    training_only: bool = False

    def model(self):
        gain = [1.0]
        self.set_gain = lambda value: gain.__setitem__(0, value)
        model = super().model()
        model.register_forward_pre_hook(lambda layer, inputs: inputs[0] * (gain[0] if layer.training == self.training_only else 1.0))
        return model

    def data(self, train):
        getattr(self, "set_gain", float)(2.0)
        return super().data(train)


class SoftTestLabels(Plain):
    def data(self, train):
        return [(x, y if train else torch.eye(4)[y]) for x, y in super().data(train)]


class RarelyUnlabelled(Plain):
    """The examination before round 1 skips sample 1."""

    def data(self, train):
        return [(x, -100 if train and i == 1 else y) for i, (x, y) in enumerate(images(1024 if train else 16, 4, int(train)))]


class TiedTask(starling.Task):
    def model(self):
        return tied_by_storage()

    def data(self, train):
        return readings(train)


class RandomFeatures(Centred):
    def __init__(self):
        super().__init__()
        self.initial = torch.randn_like(self.layer.weight)


class WithLoss(nn.Module):
    def __init__(self, features, form="smoothed"):
        super().__init__()
        weights = torch.arange(1.0, 11)
        self.last = nn.LogSoftmax(1) if form == "nll" else nn.Identity()
        self.layers = net(features, 1 if form in ("binary", "squared") else 10)
        self.loss = {
            "smoothed": nn.CrossEntropyLoss(label_smoothing=0.1),
            "weighted": nn.CrossEntropyLoss(weights, ignore_index=3, label_smoothing=0.2),
            "summed": nn.CrossEntropyLoss(weights / 10, ignore_index=3, reduction="sum"),
            "unreduced": nn.CrossEntropyLoss(weights / 10, reduction="none"),
            "nll": nn.NLLLoss(weights, ignore_index=0),
            "binary": nn.BCEWithLogitsLoss(torch.tensor([0.5]), pos_weight=torch.tensor([3.0])),
            "squared": nn.MSELoss(),
        }[form]

    def forward(self, x):
        return self.last(self.layers(x))


class Doubling(starling.Algorithm):
    def client(self, f, x):
        y = x.clone()
        for batch in f.batches():
            self.double(batch)
            y -= f.rate * f.gradient(y, batch)
        return dict(dx=y - x)

    def double(self, samples):
        samples.inputs.mul_(2)


class LateModel(starling.Algorithm):
    def client(self, f, x):
        return dict(dx=f.train(x if f.round < 3 else self.shrink(f, x)) - x)

    def shrink(self, objective, x):
        next(objective.model(x).parameters()).data /= 2
        return objective.vector()


class Proximal(starling.Algorithm):
    def client(self, f, x):
        y = x.clone()
        for batch in f.batches():
            y -= f.rate * (f.gradient(y, batch) + 0.1 * (y - x))
        return dict(dx=y - x)


class Counting(WarmUp):
    def encode(self, v, layout, rng):
        self.calls += 1
        return dict(v=v)
