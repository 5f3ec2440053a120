"""Records gradients of PyTorch for TorchModelsTests: a line with the loss, then a line per parameter.

python3 record.py writes a CSV file for each model beside itself. All is computed in float64. Parameter i of the model is
u = (7919 i mod 10007) / 10007 - 1/2, as 1/2 + u/2 in vectors and u sqrt(24 / fan_in) in the others. A gradient g is recorded by its norm and
by the sum of +g_i or -g_i, as 7919 i mod 10007 is even or odd, i counted within the tensor.
"""
import os

import torch
from torch import nn
from torch.nn import functional as F


class Block(nn.Module):
    """torchvision's BasicBlock."""

    def __init__(self, inputs, outputs, stride):
        super().__init__()
        self.conv1 = nn.Conv2d(inputs, outputs, 3, stride, 1, bias=False)
        self.bn1 = nn.GroupNorm(2, outputs)
        self.conv2 = nn.Conv2d(outputs, outputs, 3, 1, 1, bias=False)
        self.bn2 = nn.GroupNorm(2, outputs)
        self.downsample = None
        if inputs != outputs:
            self.downsample = nn.Sequential(nn.Conv2d(inputs, outputs, 1, stride, bias=False), nn.GroupNorm(2, outputs))

    def forward(self, x):
        y = self.bn2(self.conv2(F.relu(self.bn1(self.conv1(x)))))
        return F.relu(y + (x if self.downsample is None else self.downsample(x)))


class ResNet18(nn.Module):
    """torchvision's resnet18 with GroupNorm, and a stem for small images or its own."""

    def __init__(self, classes, pooled=False):
        super().__init__()
        self.conv1 = nn.Conv2d(3, 64, 7, 2, 3, bias=False) if pooled else nn.Conv2d(3, 64, 3, 1, 1, bias=False)
        self.pool = nn.MaxPool2d(3, 2, 1) if pooled else nn.Identity()
        self.bn1 = nn.GroupNorm(2, 64)
        inputs = 64
        for i, outputs in enumerate([64, 128, 256, 512]):
            self.add_module(f"layer{i + 1}", nn.Sequential(Block(inputs, outputs, 1 + (i > 0)), Block(outputs, outputs, 1)))
            inputs = outputs
        self.fc = nn.Linear(512, classes)

    def forward(self, x):
        x = self.pool(F.relu(self.bn1(self.conv1(x))))
        x = self.layer4(self.layer3(self.layer2(self.layer1(x))))
        return self.fc(F.adaptive_avg_pool2d(x, 1).flatten(1))


class CharLstm(nn.Module):
    """LEAF's model of Shakespeare's plays."""

    def __init__(self):
        super().__init__()
        self.embedding = nn.Embedding(80, 8)
        self.lstm = nn.LSTM(8, 256, 2, batch_first=True)
        self.fc = nn.Linear(256, 80)

    def forward(self, x):
        return self.fc(self.lstm(self.embedding(x))[0][:, -1])


def hashes(count, modulus):
    return 7919 * torch.arange(count) % modulus


def record(name, model, x, labels):
    model.double()
    u = hashes(sum(p.numel() for p in model.parameters()), 10007).double() / 10007 - 0.5
    for p in model.parameters():
        part, u = u[:p.numel()].view(p.shape), u[p.numel():]
        p.data = (0.5 + part / 2 if p.dim() == 1 else part * (24 * len(p) / p.numel()) ** 0.5).float().double()
    loss = F.cross_entropy(model(x), labels)
    loss.backward()
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), name + ".csv"), "w") as file:
        print(f"loss,,{loss.item():.9g},", file=file)
        for parameter, p in model.named_parameters():
            signs = 1 - 2 * (hashes(p.numel(), 10007) % 2)
            total = (p.grad.flatten() * signs).sum()
            print(f"{parameter},{'x'.join(map(str, p.shape))},{p.grad.norm():.9g},{total:.9g}", file=file)


images = (hashes(4 * 3 * 32 * 32, 1009).double() / 1009 - 0.5).float().double().view(4, 3, 32, 32)
record("resnet18-gn", ResNet18(10), images, torch.arange(4))
record("resnet18-gn-pooled", ResNet18(10, pooled=True), images, torch.arange(4))
record("char-lstm", CharLstm(), (hashes(4 * 80, 1009) % 80).view(4, 80), torch.arange(4) * 7)
