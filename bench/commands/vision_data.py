"""The torchvision dataset of both the task and its baseline."""
from torchvision import datasets, transforms

from dataset_files import read_cifar10
from lenet import DEVIATION, MEAN, PADDING


class BinaryCifar10(datasets.CIFAR10):
    """torchvision's CIFAR10 with the usual transforms. It loads the binary files, so that no second download is needed."""

    def __init__(self, train: bool) -> None:
        self.data, labels = read_cifar10(train)
        self.targets = labels.tolist()
        augmentation = [transforms.RandomCrop(32, PADDING), transforms.RandomHorizontalFlip()] if train else []
        self.transform = transforms.Compose([*augmentation, transforms.ToTensor(), transforms.Normalize(MEAN, DEVIATION)])
        self.target_transform = None
