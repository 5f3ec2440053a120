import torch
from torch import nn
from torch.nn import functional as F

import starling


class Net(nn.Linear):
    def __init__(self):
        super().__init__(64, 10)
        nn.init.zeros_(self.weight), nn.init.zeros_(self.bias)

    def forward(self, x):
        return super().forward(x.flatten(1))


class Centred(Net):
    def forward(self, x):
        return super().forward(x - x.mean(0))

    def loss(self, output, labels):
        return F.cross_entropy(output, labels.long())


class Loop(starling.Algorithm):
    def client(self, f, x):
        model = f.model(x).double()
        optimizer = torch.optim.SGD(model.parameters(), lr=f.rate)
        for inputs, labels, _ in f.batches():
            optimizer.zero_grad()
            F.cross_entropy(model(inputs.double()), labels.long()).backward()
            optimizer.step()
        model.float()
        return dict(dx=f.vector() - x)
