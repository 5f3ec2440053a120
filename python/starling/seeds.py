"""The three global random number generators that user code draws from: those of PyTorch, `random` and NumPy."""

from __future__ import annotations

import pickle
import random
from contextlib import contextmanager
from typing import Iterator

import numpy as np
import torch


def seed_all(seed: int) -> None:
    """Seed all three generators with an integer from 0 to 2⁶³ − 1."""
    torch.manual_seed(seed)
    seed_python(seed)


def seed_step(seed: int, stage: int) -> None:
    """Seed all three generators for one of four stages of work on a sample or batch. It is faster than `seed_all`."""
    seed = 4 * seed + stage
    # PyTorch's CPU generator uses only the lower 32 bits.
    torch.default_generator.manual_seed(seed ^ (seed >> 32))
    if torch.cuda.is_initialized():
        torch.cuda.manual_seed(seed)
    seed_python(seed)


def seed_python(seed: int) -> None:
    """Seed `random` and NumPy."""
    # All three are Mersenne Twisters, so equal seeds could give equal streams.
    random.seed(seed)
    np.random.seed([seed & 0xFFFFFFFF, seed >> 32, 1])


class State:
    """The state of the generators at the time when this object was created."""

    def __init__(self) -> None:
        self._torch, self._random, self._numpy = torch.get_rng_state(), random.getstate(), np.random.get_state()

    def restore(self) -> None:
        """Return the generators to this state."""
        torch.set_rng_state(self._torch)
        random.setstate(self._random)
        np.random.set_state(self._numpy)

    def torch_has_drawn(self) -> bool:
        """Whether PyTorch's generator has been used since."""
        return not torch.equal(self._torch, torch.get_rng_state())

    def python_has_drawn(self) -> bool:
        """Whether `random` or NumPy's generator has been used since."""
        return self._random != random.getstate() or pickle.dumps(self._numpy) != pickle.dumps(np.random.get_state())


@contextmanager
def preserved() -> Iterator[None]:
    """Restore the generators afterwards, so that a check does not change what the run draws."""
    state = State()
    try:
        yield
    finally:
        state.restore()
