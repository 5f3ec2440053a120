from torch import nn


class Normed(nn.Module):
    def __init__(self, features, classes):
        super().__init__()
        self.first, self.bn1 = nn.Linear(features, 6), nn.BatchNorm1d(6)
        self.second, self.bn2 = nn.Linear(6, classes), nn.BatchNorm1d(classes)

    def forward(self, x):
        return self.bn2(self.second(self.bn1(self.first(x.flatten(1))).tanh()))
