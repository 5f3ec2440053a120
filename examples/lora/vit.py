"""Writes a small vision transformer for 8×8 digits as TorchScript: python3 vit.py vit.pt"""
import sys

import torch
from torch import nn


class Block(nn.Module):
    def __init__(self, width: int) -> None:
        super().__init__()
        self.norm = nn.LayerNorm(width)
        self.qkv = nn.Linear(width, 3 * width)
        self.out = nn.Linear(width, width)
        self.mlp = nn.Sequential(nn.LayerNorm(width), nn.Linear(width, 2 * width), nn.GELU(), nn.Linear(2 * width, width))

    def forward(self, x: torch.Tensor) -> torch.Tensor:
        q, k, v = self.qkv(self.norm(x)).chunk(3, -1)
        x = x + self.out((q @ k.transpose(1, 2) / q.size(-1) ** 0.5).softmax(-1) @ v)
        return x + self.mlp(x)


class Vit(nn.Module):
    """Four patches of 4×4 pixels, and two blocks with one head each."""

    def __init__(self, width: int = 48) -> None:
        super().__init__()
        self.position = nn.Parameter(0.2 * torch.randn(4, width))
        self.patches = nn.Conv2d(1, width, 4, stride=4)
        self.blocks = nn.Sequential(Block(width), Block(width))
        self.norm = nn.LayerNorm(width)
        self.head = nn.Linear(width, 10)

    def forward(self, x: torch.Tensor) -> torch.Tensor:
        x = self.patches(x).flatten(2).transpose(1, 2) + self.position
        return self.head(self.norm(self.blocks(x)).mean(1))


torch.manual_seed(1)
torch.jit.script(Vit()).save(sys.argv[1])
