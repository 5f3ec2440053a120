"""The model of cross-device.yaml, for both Starling and the plain script."""
from __future__ import annotations

from torch import nn


class TwoConvolutions(nn.Sequential):
    """The network of pfl-research's CIFAR-10 benchmark."""

    def __init__(self) -> None:
        super().__init__(
            nn.Conv2d(3, 32, 3), nn.ReLU(),
            nn.Conv2d(32, 64, 3), nn.ReLU(), nn.MaxPool2d(2), nn.Dropout(0.25), nn.Flatten(),
            nn.Linear(14 * 14 * 64, 128), nn.ReLU(), nn.Dropout(0.5),
            nn.Linear(128, 10))
