"""
FedProto (Tan et al., AAAI 2022): each client keeps its own model, and shares only the mean representation of each class.

A global prototype weights the clients by their samples of that class. The authors' code takes the plain mean over the clients that have it.
"""
import torch
from torch import nn
from torch.nn import functional as F
import starling


def net(features, classes, width: int = 32):
    return nn.Sequential(nn.Flatten(), nn.Linear(features, width), nn.ReLU(), nn.Linear(width, classes))


class FedProto(starling.Algorithm):
    weight: float = 1.0     # of the distance to the global prototypes
    nearest: bool = False   # predict the class of the nearest prototype, and not that of the local classifier
    weighting = "uniform"

    def init(self, x, layout):
        classes, width = layout["3.weight"]
        return dict(own=x, protos=torch.zeros(classes, width), sums=torch.zeros(classes, width), counts=torch.zeros(classes, 1))

    def client(self, f, protos, *, own):
        model = f.model(own)
        optimizer = torch.optim.SGD(model.parameters(), lr=f.rate)
        sums, counts = torch.zeros_like(protos), torch.zeros(len(protos), 1)
        for batch in f.batches():
            labels = batch.labels.long()
            h = model[:3](batch.inputs)
            targets = protos.to(h.device)[labels]
            is_known = targets.any(dim=1, keepdim=True)
            optimizer.zero_grad()
            (F.cross_entropy(model[3](h), labels) + self.weight * (is_known * (h - targets) ** 2).mean()).backward()
            optimizer.step()
            sums.index_add_(0, labels.cpu(), h.detach().cpu())
            counts.index_add_(0, labels.cpu(), torch.ones(len(labels), 1))
        return dict(own=f.vector(), sums=sums, counts=counts)

    def server(self, t, x, protos, *, sums, counts):
        return dict(x=x, protos=torch.where(counts > 0, sums / counts, protos))

    def personal(self, x, protos, *, own):
        if not self.nearest:
            return own
        # The nearest prototype p has the largest 2 p·h − ‖p‖², which a last layer can compute. Unseen classes have no prototype.
        biases = (-protos.square().sum(1)).masked_fill(~protos.any(dim=1), -1e4)
        head = torch.cat([2 * protos.flatten(), biases])
        return torch.cat([own[:-len(head)], head])
