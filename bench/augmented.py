"""LeNet-5 as a task on images of CIFAR-10's size, with torchvision's usual augmentation or with tensors that need none."""

import sys
from pathlib import Path
from typing import Any, Tuple

import torch
from PIL import Image
from torch import nn
from torch.utils.data import Dataset, TensorDataset
from torchvision import transforms

sys.path.append(str(Path(__file__).resolve().parents[1] / "python"))
import starling  # noqa: E402


class AugmentedImages(Dataset[Any]):
    """Reads samples as torchvision's CIFAR10 does, from random pixels."""

    def __init__(self, count: int) -> None:
        self.pixels = torch.randint(256, (count, 32, 32, 3), dtype=torch.uint8).numpy()
        self.targets = [row % 10 for row in range(count)]
        self.transform = transforms.Compose([
            transforms.RandomCrop(32, padding=4),
            transforms.RandomHorizontalFlip(),
            transforms.ToTensor(),
            transforms.Normalize([0.5] * 3, [0.25] * 3),
        ])

    def __len__(self) -> int:
        return len(self.targets)

    def __getitem__(self, row: int) -> Tuple[torch.Tensor, int]:
        return self.transform(Image.fromarray(self.pixels[row])), self.targets[row]


class LeNet(starling.Task):
    """1,000 training images and 200 test images."""

    augment: bool = True

    def model(self) -> nn.Module:
        return nn.Sequential(
            nn.Conv2d(3, 6, 5), nn.ReLU(), nn.MaxPool2d(2),
            nn.Conv2d(6, 16, 5), nn.ReLU(), nn.MaxPool2d(2),
            nn.Flatten(), nn.Linear(400, 120), nn.ReLU(), nn.Linear(120, 84), nn.ReLU(), nn.Linear(84, 10),
        )

    def data(self, train: bool) -> Dataset[Any]:
        count = 1000 if train else 200
        torch.manual_seed(0 if train else 1)
        if self.augment:
            return AugmentedImages(count)
        return TensorDataset(torch.randn(count, 3, 32, 32), torch.arange(count) % 10)
