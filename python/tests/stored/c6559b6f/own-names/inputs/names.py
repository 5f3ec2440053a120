"""A task that had a method with the name and the arguments of `fit` before Starling called one, and whose loss scales its inputs."""

import torch
from torch import nn

import starling


class Names(starling.Task):
    def model(self):
        model = nn.Linear(3, 3, bias=False)
        nn.init.zeros_(model.weight)
        return model

    def data(self, train):
        labels = torch.arange(12 if train else 6) % 3
        return torch.utils.data.TensorDataset(-torch.eye(3)[labels], labels)

    def loss(self, model, batch):
        return nn.functional.cross_entropy(model(-batch[0]), batch[1])

    def fit(self, model, loader, step):
        raise AssertionError
