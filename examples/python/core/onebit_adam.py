"""
1-bit Adam: Tang et al., "1-bit Adam: communication efficient large-scale training with Adam's convergence speed", ICML 2021.

After a warm-up with uncompressed Adam, the variance v is frozen. Clients and server then exchange the momentum m as
C(u) = sign(u) ‖u‖/√d, with error feedback in both directions. The model x is sent only once. After that, each client
repeats the server's steps on its own copies of x, m and v.

This class equals the built-in onebit_adam with the same options, but has no weight decay. It needs
compression.up: { kind: sign, scale: l2 }. Its download packs 24 signs into each float32, so after the warm-up it is about
a third larger than the built-in's.
"""

from typing import Any, Optional

import torch
from numpy.random import Generator
from torch import Tensor

import starling

SIGNS_PER_FLOAT = 24        # messages are float32, which holds integers of 24 bits exactly


class OneBitAdam(starling.Algorithm):
    warmup_rounds: int          # T_w
    beta1: float = 0.9          # β₁
    beta2: float = 0.999        # β₂
    epsilon: float = 1e-4       # ε; ReLU networks diverge with the paper's 1e-8

    weighting = "uniform"       # as in the paper, all clients count equally
    feeds_error_back = True     # so compression.up.error_feedback does not add the error a second time
    device_tensors = True       # in a run on a GPU, create your own tensors with device=x.device

    # State has the model's shape and starts at 0, unless init says otherwise.
    def init(self, x: Tensor, layout: starling.Layout) -> dict[str, Any]:
        return dict(signs=encode_signs(x), scale=0, last_rate=0, last_round=0)

    # The names that travel in a round. The other messages are None.
    def sends(self, round: int, rng: Generator) -> list[str]:
        upload = "gradient" if round <= self.warmup_rounds else "momentum"
        if round == 1:
            return ["x", upload]
        if round <= self.warmup_rounds + 1:
            return ["mean_gradient", upload]
        return ["signs", "scale", upload]

    def update_moments(self, m: Tensor, v: Tensor, gradient: Tensor) -> tuple[Tensor, Tensor]:
        m = self.beta1 * m + (1 - self.beta1) * gradient                # m ← β₁ m + (1 − β₁) g
        v = self.beta2 * v + (1 - self.beta2) * gradient.square()       # v ← β₂ v + (1 − β₂) g²
        return m, v

    def take_step(self, x: Tensor, m: Tensor, v: Tensor, rate: float) -> Tensor:
        return x - rate * (m / (v.sqrt() + self.epsilon))               # x ← x − γ m/(√v + ε)

    # Positional arguments come from the server. Keyword-only ones are the client's state.
    def client(
        self, f: starling.Local, x: Tensor, mean_gradient: Tensor, signs: Tensor, scale: Tensor,
        *, x_copy: Tensor, m: Tensor, v: Tensor, error: Tensor, last_rate: Tensor,
    ) -> dict[str, Any]:
        # Repeat the server's step of the previous round.
        if f.round > 1:
            if "mean_gradient" in f.sends:
                m, v = self.update_moments(m, v, mean_gradient)
            else:
                m = scale * decode_signs(signs, len(m))
            x = self.take_step(x_copy, m, v, float(last_rate))
        state = dict(x_copy=x, m=m, v=v, last_rate=f.rate)

        batch = next(f.batches())
        gradient = clip_gradient(f.gradient(x, batch), f.clip_norm)
        if f.round <= self.warmup_rounds:
            return dict(state, gradient=gradient, error=error)

        corrected = self.beta1 * m + (1 - self.beta1) * gradient + error    # u_i = β₁ m + (1 − β₁) g_i + e_i
        momentum = f.pack(corrected)                                        # m_i = C(u_i)
        if f.round == self.warmup_rounds + 1:
            require_sign_compressor(corrected, momentum)
        return dict(state, momentum=momentum, error=corrected - momentum)   # e_i ← u_i − m_i

    # Positional arguments are the server's state. Keyword-only ones are means of the uploads; only the first is compressed.
    def server(
        self, t: starling.Round, x: Tensor, mean_gradient: Tensor, signs: Tensor, scale: Tensor,
        m: Tensor, v: Tensor, error: Tensor, last_round: Tensor,
        *, momentum: Tensor, gradient: Tensor,
    ) -> dict[str, Any]:
        require_synchronous_step(t, last_round)
        if t.round <= self.warmup_rounds:
            mean_gradient = gradient
            m, v = self.update_moments(m, v, gradient)
        else:
            corrected = momentum + error                    # u = (1/N) Σ m_i + e
            signs = encode_signs(corrected)
            scale = compute_scale(corrected)
            m = scale * decode_signs(signs, len(m))         # m ← C(u)
            error = corrected - m                           # e ← u − m
        x = self.take_step(x, m, v, t.rate)
        return dict(x=x, mean_gradient=mean_gradient, signs=signs, scale=scale, m=m, v=v, error=error, last_round=t.round)


def compute_scale(u: Tensor) -> Tensor:
    return u.square().mean().sqrt()     # ‖u‖/√d


def encode_signs(u: Tensor) -> Tensor:
    bits = torch.nn.functional.pad((u >= 0).int(), (0, -len(u) % SIGNS_PER_FLOAT))
    positions = torch.arange(SIGNS_PER_FLOAT, dtype=torch.int32, device=u.device)
    return (bits.view(-1, SIGNS_PER_FLOAT) << positions).sum(dim=1).float()


def decode_signs(signs: Tensor, length: int) -> Tensor:
    positions = torch.arange(SIGNS_PER_FLOAT, dtype=torch.int32, device=signs.device)
    bits = (signs.int()[:, None] >> positions) & 1
    return 2 * bits.flatten()[:length].float() - 1


def clip_gradient(gradient: Tensor, max_norm: Optional[float]) -> Tensor:
    if max_norm is None:
        return gradient
    return gradient * (max_norm / (gradient.norm() + 1e-6)).clamp(max=1)


# Remove this check to try another compressor.
def require_sign_compressor(u: Tensor, compressed: Tensor) -> None:
    scale = compute_scale(u)
    if (compressed.abs() - scale).abs().max() > 1e-3 * scale:
        raise ValueError("1-bit Adam uploads scaled signs; set compression.up: { kind: sign, scale: l2 }")


def require_synchronous_step(t: starling.Round, last_round: Tensor) -> None:
    if t.steps != 1:
        raise ValueError("1-bit Adam computes one gradient per round; set local.steps: 1")
    if t.participants < t.clients or int(last_round) != t.round - 1:
        raise ValueError("this version of 1-bit Adam needs every client in every round; set participation: { kind: full }")
