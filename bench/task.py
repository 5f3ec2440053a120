"""torchvision's ResNet-18 as a task, and the bare loop beside it: python3 task.py SIZE BATCH answers each line "STEPS" when done."""

import sys
from pathlib import Path
from typing import Iterable, List

import torch
from torch import nn
from torch.nn import functional as F
from torch.utils.data import TensorDataset
from torchvision.models import resnet18

sys.path.append(str(Path(__file__).resolve().parents[1] / "python"))
import starling  # noqa: E402


class Images(starling.Task):
    """Random images in memory."""

    size: int = 224

    def model(self) -> nn.Module:
        return resnet18(num_classes=10)

    def data(self, train: bool) -> TensorDataset:
        torch.manual_seed(0 if train else 1)
        return TensorDataset(torch.randn(64, 3, self.size, self.size), torch.arange(64) % 10)


class OwnLoop(Images):
    """The same with its own training loop."""

    def fit(self, model: nn.Module, loader: Iterable[List[torch.Tensor]], step: starling.Step) -> None:
        sgd = torch.optim.SGD(model.parameters(), lr=step.rate)
        for images, labels in loader:
            sgd.zero_grad()
            F.cross_entropy(model(images), labels).backward()
            sgd.step()


def main() -> None:
    torch.set_num_threads(1)
    task = Images()
    task.size, batch = map(int, sys.argv[1:])
    model, (images, labels) = task.model(), task.data(True).tensors
    sgd = torch.optim.SGD(model.parameters(), lr=0.01)
    for line in sys.stdin:
        for _ in range(int(line)):
            rows = torch.randperm(len(images))[:batch]
            sgd.zero_grad()
            F.cross_entropy(model(images.index_select(0, rows)), labels.index_select(0, rows)).backward()
            sgd.step()
        print(flush=True)


if __name__ == "__main__":
    main()
