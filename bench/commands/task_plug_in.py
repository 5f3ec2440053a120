"""The plug-in of task.yaml."""
import starling
from torch import nn
from torch.utils.data import Dataset

import vision_data
from lenet import create_lenet


class Images(starling.Task):
    def model(self) -> nn.Module:
        return create_lenet()

    def data(self, train: bool) -> Dataset:
        return vision_data.BinaryCifar10(train)
