import torch
from torch import nn

import starling


class Bags(starling.Task):
    def model(self):
        frozen = (torch.arange(40.0).view(10, 4) * 5 % 11 - 5) / 4
        return nn.Sequential(nn.EmbeddingBag.from_pretrained(frozen, padding_idx=0), nn.Linear(4, 3))

    def data(self, train):
        return [(torch.tensor([1 + i % 3] * 2 + [4 + i % 5] * (i % 2)), i % 3) for i in range(48 if train else 21)]

    def collate(self, samples):
        tokens, labels = zip(*samples)
        return nn.utils.rnn.pad_sequence(tokens, True), torch.tensor(labels)
