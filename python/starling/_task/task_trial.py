"""What the trials of a task share: their samples, and the explanation of their failures."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Callable, Iterator, List

from .._common import seeds
from .._data.references import Reference
from .task_network import TaskNetwork

LARGE_TRIAL = 1024
"""The number of samples with which a trial is repeated if it fails on a few."""


def choose_samples(network: TaskNetwork, dataset: int, count: int) -> List[Reference]:
    """Return evenly spaced samples of a dataset. They repeat if it has fewer."""
    size = len(network.data.dataset(dataset))
    if size == 0:
        raise TypeError(f"{network.name}.data has no samples")
    return [Reference(dataset, i * size // count, i) for i in range(count)]


def draws_random_numbers(call: Callable[[], object], seed: int, stage: int) -> bool:
    """Whether a call that ends with the given stage of work on a batch draws from the global generators in that stage."""
    # Each stage starts by seeding the generators, so it has drawn if they are no longer as seeded.
    seeds.seed_step(seed, stage)
    seeded = seeds.State()
    call()
    return seeded.torch_has_drawn() or seeded.python_has_drawn()


@contextmanager
def explain_loader(network: TaskNetwork) -> Iterator[None]:
    """Add a remedy to the failure of a loop that expects its batches in host memory."""
    try:
        yield
    except Exception as failure:
        if network.device.type != "cpu" and any(words in str(failure) for words in ("same device", "Use Tensor.cpu()")):
            vars(failure)["starling_remedy"] = (
                "Unlike a DataLoader, Starling's loader yields batches that are already on the GPU; call .cpu() on what you need on the "
                "host, such as the labels."
            )
        raise


@contextmanager
def explain_trial(circumstances: str) -> Iterator[None]:
    """Add to the message of a failure in the user's code that it happened in a trial."""
    try:
        yield
    except Exception as failure:
        vars(failure).setdefault("starling_context", f"This happened in a trial before round 1, which {circumstances}.")
        raise
