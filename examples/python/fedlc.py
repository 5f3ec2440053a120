"""FedLC (Zhang et al., ICML 2022): each client lowers the logits of its rare classes, so that it learns them with a larger margin."""
import torch
from torch import nn
from torch.nn import functional as F
import starling


def net(features, classes, width: int = 32):
    return nn.Sequential(nn.Flatten(), nn.Linear(features, width), nn.ReLU(), nn.Linear(width, classes))


class FedLC(starling.Algorithm):
    tau: float = 1.0    # the strength of the calibration

    def client(self, f, x):
        margins = self.tau * f.label_counts.clamp(min=1e-8) ** -0.25        # τ n_y^(−1/4)
        model = f.model(x)
        optimizer = torch.optim.SGD(model.parameters(), f.rate, f.momentum, weight_decay=f.weight_decay)
        for batch in f.batches():
            logits = model(batch.inputs)
            optimizer.zero_grad()
            F.cross_entropy(logits - margins.to(logits.device), batch.labels.long()).backward()
            optimizer.step()
        return dict(dx=f.vector() - x)
