"""A task with a `TensorDataset` and its own loss, which trains in Python."""
import starling
from torch import Tensor, nn
from torch.nn.functional import cross_entropy
from torch.utils.data import TensorDataset

from mlp import create_model, load_samples


class Digits(starling.Task):
    def model(self) -> nn.Module:
        return create_model(200, 200)

    def data(self, train: bool) -> TensorDataset:
        return TensorDataset(*load_samples(train))

    def loss(self, model: nn.Module, batch: list[Tensor]) -> Tensor:
        return cross_entropy(model(batch[0]), batch[1])
