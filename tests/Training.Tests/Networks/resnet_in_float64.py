"""The reference of ResNetInFloat64Tests. Where torchvision is installed, it is checked against torchvision's resnet18."""
import importlib.util

import numpy as np
import torch
from torch import nn
from torch.nn import functional as F


class ResNet18(nn.Module):
    def __init__(self, norm, stem):
        super().__init__()
        self.pooled, self.units = stem == "pooled", nn.ModuleList()
        shapes = [(3, 64, 7, 2) if self.pooled else (3, 64, 3, 1), *[(64, 64, 3, 1)] * 4]
        for c in 128, 256, 512:
            shapes += [(c // 2, c, 3, 2), (c, c, 3, 1), (c // 2, c, 1, 2), (c, c, 3, 1), (c, c, 3, 1)]
        for inputs, outputs, side, stride in shapes:
            self.units.append(nn.Sequential(nn.Conv2d(inputs, outputs, side, stride, side // 2, bias=False), norm(outputs)))
        self.fc = nn.Linear(512, 10)

    def forward(self, x, relu=lambda unit, z: F.relu(z)):
        x, at = relu(0, self.units[0](x)), 1
        x = F.max_pool2d(x, 3, 2, 1) if self.pooled else x
        for strided in [False, False] + [True, False] * 3:
            shortcut = self.units[at + 2](x) if strided else x
            x = relu(at + 1 + strided, self.units[at + 1](relu(at, self.units[at](x))) + shortcut)
            at += 2 + strided
        return self.fc(x.mean((2, 3)))


def read(name):
    return torch.from_numpy(np.fromfile(name, np.float32)).double()


def compare(batch_norm, stem, height, width):
    """Returns the loss in evaluation mode, the gradient's relative error, and the largest input of a ReLU that flipped."""
    torch.set_num_threads(1)
    norm = nn.BatchNorm2d if batch_norm else lambda channels: nn.GroupNorm(2, channels)
    model, images, labels = ResNet18(norm, stem).double(), read("images").view(3, 3, height, width), torch.arange(3)
    parameters = read("parameters")[:sum(p.numel() for p in model.parameters())]
    nn.utils.vector_to_parameters(parameters, model.parameters())
    sizes = {}
    for i, unit in enumerate(model.units):
        unit.register_forward_hook(lambda module, x, y, i=i: sizes.update({i: y.numel()}))
    outputs = model.eval()(images)

    if importlib.util.find_spec("torchvision"):
        from torchvision.models import resnet18
        theirs = resnet18(num_classes=10, norm_layer=norm)
        if stem == "small":
            theirs.conv1, theirs.maxpool = nn.Conv2d(3, 64, 3, 1, 1, bias=False), nn.Identity()
        nn.utils.vector_to_parameters(parameters, theirs.double().parameters())
        assert torch.allclose(outputs, theirs.eval()(images), rtol=0, atol=1e-12)

    maps, flipped = read("maps").split([sizes[i] for i in sorted(sizes)]), [0.0]

    def relu(unit, z):
        mask = maps[unit].view(3, *z.shape[2:], -1).permute(0, 3, 1, 2) > 0
        flipped.append((z.detach() * (mask != (z > 0))).abs().max().item())
        return z * mask

    loss = F.cross_entropy(model.train()(images, relu), labels)
    gradient = torch.cat([part.flatten() for part in torch.autograd.grad(loss, list(model.parameters()))])
    error = (gradient - read("gradient")[:len(gradient)]).norm() / gradient.norm()
    return F.cross_entropy(outputs, labels).item(), error.item(), max(flipped)
