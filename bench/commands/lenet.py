"""LeNet-5, and CIFAR-10 as tensors in the channels-last format, with which oneDNN's convolutions and pooling are fastest."""
import torch
from torch import Tensor, nn

from dataset_files import read_cifar10

MEAN = (0.491, 0.482, 0.447)
DEVIATION = (0.247, 0.243, 0.262)
PADDING = 4
EVALUATION_BATCH_SIZE = 1000


def create_lenet() -> nn.Sequential:
    return nn.Sequential(
        nn.Conv2d(3, 6, 5), nn.ReLU(inplace=True), nn.MaxPool2d(2),
        nn.Conv2d(6, 16, 5), nn.ReLU(inplace=True), nn.MaxPool2d(2), nn.Flatten(),
        nn.Linear(400, 120), nn.ReLU(inplace=True),
        nn.Linear(120, 84), nn.ReLU(inplace=True),
        nn.Linear(84, 10))


def create_fast_lenet() -> nn.Module:
    """The same function for the scripts. Pooling comes before ReLU, which then has a quarter of the elements."""
    model = create_lenet()
    for index in (1, 4):
        model[index], model[index + 1] = model[index + 1], model[index]
    return model.to(memory_format=torch.channels_last)


def load_images(train: bool) -> tuple[Tensor, Tensor]:
    """Return the normalised images and their labels."""
    pixels, labels = read_cifar10(train)
    images = torch.from_numpy(pixels).permute(0, 3, 1, 2)
    images = images.to(torch.float32, memory_format=torch.channels_last)
    # Broadcasting over whole images is vectorised, unlike broadcasting over three channels.
    values = images.permute(0, 2, 3, 1).view(len(images), -1)
    values -= 255 * torch.tensor(MEAN).repeat(32 * 32)
    values /= 255 * torch.tensor(DEVIATION).repeat(32 * 32)
    return images, torch.from_numpy(labels)


def augment_images(samples: tuple[Tensor, Tensor]) -> tuple[Tensor, Tensor]:
    """Shift and flip each image at random, without a loop over the images."""
    images, labels = samples
    padded = nn.functional.pad(images, [PADDING] * 4)
    windows = padded.unfold(2, 32, 1).unfold(3, 32, 1)
    top, left = torch.randint(2 * PADDING + 1, (2, len(images)))
    crops = windows[torch.arange(len(images)), :, top, left]
    is_flipped = torch.rand(len(images)) < 0.5
    crops[is_flipped] = crops[is_flipped].flip(3)
    return crops.contiguous(memory_format=torch.channels_last), labels
