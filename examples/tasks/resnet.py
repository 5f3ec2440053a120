"""torchvision's ResNet-18 with FedAvg and with FedBN, on clients whose cameras differ."""
import torch
from torch.utils.data import TensorDataset
from torchvision.models import resnet18

import starling


class Bars(starling.Task):
    """Noisy images with one of four bright bars. Each client has its own colours."""

    def model(self):
        return resnet18(num_classes=4)

    def data(self, train, client):
        random = torch.Generator().manual_seed(2 * client + train)
        labels = torch.arange(64) % 4
        bars = torch.eye(4)[labels].repeat_interleave(4, 1).view(-1, 1, 1, 16)
        gain, offset = torch.rand(2, 3, 1, 1, generator=torch.Generator().manual_seed(client))
        return TensorDataset((0.1 + 3 * gain) * (bars + torch.randn(64, 3, 16, 16, generator=random)) + 8 * offset, labels)


EXPERIMENT = dict(
    rounds=6, data=dict(source=Bars, clients=4), model=dict(kind=Bars), algorithm=dict(name="fedavg"),
    local=dict(epochs=1, batch_size=16, learning_rate=0.01), evaluation=dict(every=0, personalised=True))

if __name__ == "__main__":
    for name, parts in ("fedavg", None), ("fedbn", dict(personal=["*bn*", "*downsample.1*"])):
        run = starling.run(EXPERIMENT, name=name, model=dict(kind=Bars, parts=parts))
        print(f"{name}: {100 * run['personal_accuracy'][-1]:.1f} % on the clients' test images")
