from torch import nn

import starling


class Dropped(nn.Sequential):
    def __init__(self, features, classes, width: int = 8):
        super().__init__(nn.Flatten(), nn.Linear(features, width), nn.Tanh(), nn.Dropout(0.1), nn.Linear(width, classes))


class Averaged(starling.Algorithm):
    """Clients and server each keep a moving average of the updates."""

    def client(self, f, x, *, own):
        own = 0.5 * (own + super().client(f, x)["dx"])
        return dict(dx=own, own=own)

    def server(self, t, x, mean, *, dx):
        mean = 0.5 * (mean + dx)
        return dict(x=x + mean, mean=mean)
