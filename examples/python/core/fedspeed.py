"""
FedSpeed: Sun et al., "FedSpeed: larger local interval, less communication round, and higher generalization accuracy",
ICLR 2023.

A proximal term keeps the local model y near the global model x, and the dual variable h_i corrects the bias of that term.
It is −λ times the paper's prox-correction. A second gradient at a perturbed point steers y towards flat minima.

This class equals the built-in fedspeed with its default dual_average and clip. It differs under schedule.staleness,
whose weights here also scale the mean of the dual variables.
"""

from typing import Optional

import torch
from torch import Tensor

import starling


class FedSpeed(starling.Algorithm):
    lam: float = 10.0       # λ; the proximal term has the weight 1/λ
    rho: float = 0.1        # ρ, the radius of the perturbation
    alpha: float = 1.0      # α, the weight of the perturbed gradient

    weighting = "uniform"       # the duals assume that all clients count equally
    passes = 2                  # gradients per step
    device_tensors = True       # in a run on a GPU, create your own tensors with device=x.device

    # The keyword-only argument is the client's state, which starts at 0.
    def client(self, f: starling.Local, x: Tensor, *, dual: Tensor) -> dict[str, Tensor]:
        y = x.clone()       # without the copy, the steps would change x, and the update would be 0
        velocity = torch.zeros_like(x)
        for batch in f.batches():
            gradient = f.gradient(y, batch)                                         # g₁ = g_i(y)
            perturbation = self.rho / (gradient.norm() + 1e-7) * gradient           # δ = ρ g₁/‖g₁‖
            perturbed = f.gradient(y + perturbation, batch)                         # g₂ = g_i(y + δ)
            quasi_gradient = (1 - self.alpha) * gradient + self.alpha * perturbed   # g = (1 − α) g₁ + α g₂
            proximal = (y - x + dual) / self.lam                                    # p = (y − x + h_i)/λ

            direction = clip_gradient(quasi_gradient, f.clip_norm) + f.weight_decay * y + proximal
            velocity = f.momentum * velocity + direction
            y -= f.rate * velocity                                                  # y ← y − η (g + p)

        update = f.pack(y - x)                              # Δ_i, as the server receives it after any compression
        return dict(update=update, dual=dual + update)      # h_i ← h_i + Δ_i

    # Positional arguments are the server's state. update is the mean over the participants.
    def server(self, t: starling.Round, x: Tensor, mean_dual: Tensor, *, update: Tensor) -> dict[str, Tensor]:
        mean_dual = mean_dual + t.participants / t.clients * update     # h ← h + (1/N) Σ Δ_i
        return dict(x=x + update + mean_dual, mean_dual=mean_dual)      # x ← mean of the y_i, plus h


def clip_gradient(gradient: Tensor, max_norm: Optional[float]) -> Tensor:
    if max_norm is None:
        return gradient
    return gradient * (max_norm / (gradient.norm() + 1e-6)).clamp(max=1)
