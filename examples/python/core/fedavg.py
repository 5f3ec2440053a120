"""
FedAvg: McMahan et al., "Communication-efficient learning of deep networks from decentralized data", AISTATS 2017.

Each participant trains a copy of the global model x, and the server adds the weighted mean of their updates.
"""

from torch import Tensor

import starling


class FedAvg(starling.Algorithm):
    server_learning_rate: float = 1.0       # η_g

    device_tensors = True       # in a run on a GPU, create your own tensors with device=x.device

    def client(self, f: starling.Local, x: Tensor) -> dict[str, Tensor]:
        # f.train takes the steps of the experiment's `local` section. To change a step, write the loop yourself:
        #     y = x.clone()     # without the copy, the steps would change x, and the update would be 0
        #     for batch in f.batches():
        #         y -= f.rate * f.gradient(y, batch)
        y = f.train(x)                  # y ← y − η g_i(y), starting from x
        return dict(update=y - x)       # Δ_i = y − x

    # A keyword-only argument is the mean of what the participants returned under that name.
    def server(self, t: starling.Round, x: Tensor, *, update: Tensor) -> dict[str, Tensor]:
        return dict(x=x + self.server_learning_rate * update)       # x ← x + η_g Σ p_i Δ_i
