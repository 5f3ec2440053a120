"""
DFedSAM: Shi et al., "Improving the model consistency of decentralized federated learning", ICML 2023.

There is no server. Each node trains its own model x with sharpness-aware minimisation (SAM), and then averages it with
those of its neighbours. With several gossip steps per round, this is DFedSAM-MGS.

This class equals the built-in dfedsam with its default order.
"""

from typing import Optional

import torch
from torch import Tensor

import starling


class DFedSAM(starling.Gossip):
    rho: float = 0.01       # ρ, the radius of the perturbation
    phases: int = 1         # Q, the built-in's gossip_steps; send and mix run once in each phase

    passes = 2                  # gradients per step
    device_tensors = True       # in a run on a GPU, create your own tensors with device=x.device

    # It returns the node's state x, and the message z for its neighbours.
    def send(self, f: starling.Local, x: Tensor) -> dict[str, Tensor]:
        if f.phase > 0:
            return dict(x=x, z=x)       # further gossip steps only average

        y = x.clone()       # without the copy, the steps would change x
        velocity = torch.zeros_like(x)
        for batch in f.batches():
            gradient = f.gradient(y, batch)                                     # g = g_i(y)
            perturbation = self.rho / (gradient.norm() + 1e-12) * gradient      # δ = ρ g/‖g‖
            perturbed = f.gradient(y + perturbation, batch)                     # g_i(y + δ)

            direction = clip_gradient(perturbed, f.clip_norm) + f.weight_decay * y
            velocity = f.momentum * velocity + direction
            y -= f.rate * velocity                                              # y ← y − η g_i(y + δ)
        return dict(x=x, z=y)

    # z is the sum of the node's own message and those of its neighbours, weighted by the mixing matrix W.
    def mix(self, f: starling.Local, x: Tensor, *, z: Tensor) -> dict[str, Tensor]:
        return dict(x=z)        # x_i ← Σ_j w_ij z_j


def clip_gradient(gradient: Tensor, max_norm: Optional[float]) -> Tensor:
    if max_norm is None:
        return gradient
    return gradient * (max_norm / (gradient.norm() + 1e-6)).clamp(max=1)
