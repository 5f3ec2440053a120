"""Segmentation with a Dice metric, and one dataset per hospital."""
import torch
from torch import nn
from torch.nn import functional as F

import starling


class Lesions(starling.Task):
    """Scans with one bright disc. Hospitals differ in their number of scans and in their noise."""

    width: int = 8

    def model(self):
        return nn.Sequential(nn.Conv2d(1, self.width, 5, padding=2), nn.ReLU(), nn.Conv2d(self.width, 1, 5, padding=2))

    def data(self, train, client):
        random = torch.Generator().manual_seed(2 * client + train)
        count = 30 + 20 * client if train else 20
        x, y = 4 + 16 * torch.rand(2, count, 1, 1, 1, generator=random)
        masks = ((torch.arange(24) - x) ** 2 + (torch.arange(24)[:, None] - y) ** 2 < 16).float()
        scans = masks + (0.4 + 0.2 * client) * torch.randn(masks.shape, generator=random)
        return [{"scan": scan, "mask": mask} for scan, mask in zip(scans, masks)]

    def loss(self, model, batch):
        return F.binary_cross_entropy_with_logits(model(batch["scan"]), batch["mask"])

    def metrics(self, model, batch):
        found, mask = (model(batch["scan"]) > 0).flatten(1), batch["mask"].flatten(1)
        return {"dice": (2 * (found * mask).sum(1) / (found.sum(1) + mask.sum(1))).mean()}


EXPERIMENT = dict(
    name="hospitals", rounds=10, data=dict(source=Lesions, clients=3), model=dict(kind=Lesions), algorithm=dict(name="fedavg"),
    local=dict(epochs=1, batch_size=10, learning_rate=0.3))

if __name__ == "__main__":
    print(f"Dice score: {starling.run(EXPERIMENT)['test_dice'][-1]:.2f}")
