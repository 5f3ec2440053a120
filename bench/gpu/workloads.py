"""The workloads, with the settings of their experiment files. The options of each algorithm are in algorithms.py."""
from __future__ import annotations

from dataclasses import dataclass

ONEBIT_WARMUP_ROUNDS = 2
"""Replaces the warm-up of onebit.yaml in both programs, so that the timed rounds of a short run are compressed."""


@dataclass(frozen=True)
class Workload:
    """The settings of NAME.yaml that the plain script needs, and how compare.py runs the file."""

    algorithm: str
    model: str
    clients: int
    participants: int
    """The number of clients per round. For FedAU, this is the expected number."""
    alpha: float | None
    """The concentration of `dirichlet-per-client`, or None for an IID partition."""
    batch_size: int
    learning_rate: float
    default_rounds: int
    epochs: int = 1
    steps: int | None = None
    """If set, a client takes only this many steps of its epoch."""
    is_augmented: bool = True
    plug_in: str | None = None
    overrides: tuple[str, ...] = ()
    """Arguments of `starling run --set`."""


WORKLOADS = {
    "fedavg": Workload(
        "fedavg", "lenet5", clients=100, participants=10, alpha=0.5, batch_size=32, learning_rate=0.1, default_rounds=8),
    "cross-device": Workload(
        "fedavg", "TwoConvolutions", clients=1000, participants=50, alpha=None, batch_size=10, learning_rate=0.1, default_rounds=6,
        is_augmented=False, plug_in="cross_device_plug_in.py"),
    "fedau": Workload(
        "fedau", "cnn", clients=250, participants=25, alpha=0.5, steps=5, batch_size=16, learning_rate=0.05, default_rounds=10),
    "resnet": Workload(
        "fedavg", "resnet18-gn", clients=100, participants=10, alpha=0.6, epochs=5, batch_size=50, learning_rate=0.05, default_rounds=2),
    "fedspeed": Workload(
        "fedspeed", "resnet18-gn", clients=100, participants=10, alpha=0.6, epochs=5, batch_size=50, learning_rate=0.1, default_rounds=2),
    "dfedsam": Workload(
        "dfedsam", "resnet18-gn", clients=100, participants=100, alpha=0.6, batch_size=128, learning_rate=0.05, default_rounds=2),
    "onebit": Workload(
        "onebit_adam", "resnet18", clients=8, participants=8, alpha=None, steps=1, batch_size=128, learning_rate=0.0001, default_rounds=8,
        overrides=(f"algorithm.warmup_rounds={ONEBIT_WARMUP_ROUNDS}",)),
    "econtrol": Workload(
        "econtrol", "resnet18", clients=10, participants=10, alpha=0.5, steps=1, batch_size=32, learning_rate=0.01, default_rounds=6),
}
