"""CIFAR-10 on the device, where it is also shuffled and augmented."""
from __future__ import annotations

from collections.abc import Iterable

import torch
from torch import Tensor, nn

from dataset_files import read_cifar10
from lenet import DEVIATION, MEAN, PADDING
from training import Samples, partition_rows, split_batches
from workloads import Workload


def load_images(train: bool, device: torch.device) -> Samples:
    """Return the normalised images, of shape (N, 3, 32, 32), and their labels."""
    pixels, labels = read_cifar10(train)
    images = torch.from_numpy(pixels).permute(0, 3, 1, 2).contiguous().to(device) / 255
    mean, deviation = torch.tensor([MEAN, DEVIATION], device=device).view(2, 3, 1, 1)
    return images.sub_(mean).div_(deviation), torch.from_numpy(labels).to(device)


def _augment_images(images: Tensor) -> Tensor:
    """Shift and flip each image at random. The version in lenet.py indexes with a mask, which would wait for the GPU."""
    count, device = len(images), images.device
    windows = nn.functional.pad(images, [PADDING] * 4).unfold(2, 32, 1).unfold(3, 32, 1)
    top, left = torch.randint(2 * PADDING + 1, (2, count), device=device)
    crops = windows[torch.arange(count, device=device), :, top, left]
    is_flipped = torch.rand(count, 1, 1, 1, device=device) < 0.5
    return torch.where(is_flipped, crops.flip(3), crops)


class ClientData:
    """The training samples, partitioned into clients of equal size."""

    def __init__(self, samples: Samples, workload: Workload) -> None:
        self._images, self._labels = samples
        self._workload = workload
        if workload.alpha is None:
            rows = torch.randperm(len(self._labels)).view(workload.clients, -1)
        else:
            rows = torch.stack(partition_rows(self._labels.cpu(), workload.clients, workload.alpha))
        self._rows = rows.to(self._images.device)
        # All epochs of a round are gathered at once and then split, so no batch may span two of them.
        if workload.epochs > 1 and rows.shape[1] % workload.batch_size:
            raise ValueError("With several epochs, the batch size must divide the number of samples of a client.")

    def draw_batches(self, client: int) -> Iterable[Samples]:
        """Return the client's batches for one round, without waiting for the device."""
        workload = self._workload
        order = torch.rand(workload.epochs, self._rows.shape[1], device=self._rows.device).argsort().view(-1)
        if workload.steps is not None:
            order = order[:workload.steps * workload.batch_size]
        rows = self._rows[client, order]
        images = _augment_images(self._images[rows]) if workload.is_augmented else self._images[rows]
        return split_batches((images, self._labels[rows]), workload.batch_size)
