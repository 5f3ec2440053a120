"""
FedAU: Wang and Ji, "A lightweight method for tackling unknown participation statistics in federated averaging", ICLR 2024.

FedAvg favours the clients that participate often. In FedAU, a client multiplies its update by ω_i, the mean number of
rounds between its past participations. That estimates the inverse of its participation probability.

This class equals the built-in fedau. To disable the cut-off, set it to the number of rounds.
"""

from typing import Any, Optional

from torch import Tensor

import starling


class FedAU(starling.Algorithm):
    interval_cutoff: int = 50                       # K
    server_learning_rate: Optional[float] = None    # η_g

    weighting = "uniform"       # the estimated weights replace those of the samples
    device_tensors = True       # in a run on a GPU, create your own tensors with device=x.device

    # State has the model's shape, unless init gives it another.
    def init(self, x: Tensor, layout: starling.Layout) -> dict[str, int]:
        return dict(intervals=0, last_round=0)

    # Keyword-only arguments are the client's state: its number M of completed intervals, and its last participation.
    def client(self, f: starling.Local, x: Tensor, *, intervals: Tensor, last_round: Tensor) -> dict[str, Any]:
        # An interval also ends after K rounds of absence, so no weight exceeds K.
        absent_rounds = f.round - 1 - last_round
        cut_intervals = absent_rounds // self.interval_cutoff
        intervals = intervals + cut_intervals
        covered_rounds = last_round + cut_intervals * self.interval_cutoff
        weight = covered_rounds / intervals if intervals > 0 else 1.0       # ω_i, the mean length of the M intervals

        y = f.train(x)                  # y ← y − η g_i(y), starting from x
        update = weight * (y - x)       # ω_i Δ_i
        return dict(update=update, intervals=intervals + 1, last_round=f.round)

    # update is the mean over the participants, but FedAU divides their sum by the number N of all clients.
    def server(self, t: starling.Round, x: Tensor, *, update: Tensor) -> dict[str, Tensor]:
        share = t.participants / t.clients

        # With the cut-off, a client counts with 1 − (1 − p)^K of its weight. The default of η_g makes up for that.
        rate = self.server_learning_rate or round(1 / (1 - (1 - t.participation_rate) ** self.interval_cutoff))
        return dict(x=x + rate * share * update)        # x ← x + η_g (1/N) Σ ω_i Δ_i
