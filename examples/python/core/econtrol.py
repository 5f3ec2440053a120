"""
EControl: Gao, Islamov and Stich, "EControl: fast distributed optimization with compression and error control", ICLR 2024.

Each client keeps an estimate h_i of its gradient, and the error e_i that compression has left so far. It sends a
compressed correction of h_i, which includes a fraction η of e_i. The server descends along the mean h of the estimates.

This class equals the built-in econtrol with the same eta and its default start. The compressor C is compression.up.
Unlike the built-in, it needs every client in every round, and does not lower the default of eta for strong compression.
"""

from typing import Any, Optional

from numpy.random import Generator
from torch import Tensor

import starling


class EControl(starling.Algorithm):
    eta: float = 0.1        # η; with top-k, keep it at or below the fraction that is sent

    weighting = "uniform"       # as in the paper, all clients count equally
    feeds_error_back = True     # so compression.up.error_feedback does not add the error a second time
    device_tensors = True       # in a run on a GPU, create your own tensors with device=x.device

    # State has the model's shape and starts at 0, unless init says otherwise.
    def init(self, x: Tensor, layout: starling.Layout) -> dict[str, int]:
        return dict(last_round=0)

    # The names that travel in a round. The server gets None for the other upload.
    def sends(self, round: int, rng: Generator) -> list[str]:
        return ["x", "first_gradient"] if round == 1 else ["x", "correction"]

    # Keyword-only arguments are the client's state.
    def client(self, f: starling.Local, x: Tensor, *, error: Tensor, estimate: Tensor) -> dict[str, Tensor]:
        batch = next(f.batches())
        gradient = clip_gradient(f.gradient(x, batch), f.clip_norm) + f.weight_decay * x
        if f.round == 1:
            return dict(first_gradient=gradient, error=error, estimate=gradient)        # h_i = g_i, sent uncompressed

        correction = f.pack(self.eta * error + gradient - estimate)     # Δ_i = C(η e_i + g_i − h_i)
        error = error + gradient - estimate - correction                # e_i ← e_i + g_i − h_i − Δ_i
        estimate = estimate + correction                                # h_i ← h_i + Δ_i
        return dict(correction=correction, error=error, estimate=estimate)

    # Positional arguments are the server's state. Keyword-only ones are means of the uploads; only the first is compressed.
    def server(
        self, t: starling.Round, x: Tensor, mean_estimate: Tensor, last_round: Tensor,
        *, correction: Tensor, first_gradient: Tensor,
    ) -> dict[str, Any]:
        require_synchronous_step(t, last_round)
        if t.round == 1:
            mean_estimate = first_gradient
        else:
            mean_estimate = mean_estimate + correction      # h ← h + (1/N) Σ Δ_i
        x = x - t.rate * mean_estimate                      # x ← x − γ h
        return dict(x=x, mean_estimate=mean_estimate, last_round=t.round)


def clip_gradient(gradient: Tensor, max_norm: Optional[float]) -> Tensor:
    if max_norm is None:
        return gradient
    return gradient * (max_norm / (gradient.norm() + 1e-6)).clamp(max=1)


def require_synchronous_step(t: starling.Round, last_round: Tensor) -> None:
    if t.steps != 1:
        raise ValueError("EControl computes one gradient per round; set local.steps: 1")
    if t.participants < t.clients or int(last_round) != t.round - 1:
        raise ValueError("this version of EControl needs every client in every round; set participation: { kind: full }")
