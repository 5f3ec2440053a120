"""
The base classes for your own topologies, compressors and client sampling schemes.

An annotated class attribute, such as `rank: int = 1`, is an option of the experiment file. A method's result must depend only on the
options and on its arguments, because calls are made in any order and in several processes.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Dict, Iterable, Optional

from .layout import Layout

if TYPE_CHECKING:
    import numpy as np
    from torch import Generator, Tensor


class Topology:
    """Base class for communication graphs, which you select with `topology: { kind: NAME }`."""

    directed = False
    """Whether a pair (a, b) in an edge list means only that a sends to b."""

    def graphs(self, nodes: int, rng: np.random.Generator) -> Any:
        """
        Return a graph on the nodes 0 to `nodes` − 1, or a list of graphs that are used in a cycle, one per gossip step.

        A graph is a list of pairs, a NetworkX graph, or a mixing matrix of shape (nodes, nodes) whose rows belong to the receivers.
        """
        raise NotImplementedError


class Compressor:
    """Base class for compressors, which you select with `compression: { up: { kind: NAME } }`."""

    def encode(self, v: Tensor, layout: Layout, rng: Generator) -> Dict[str, Any]:
        """
        Return what is sent for `v`, shape (d), by name: tensors, numbers, or lists of them.

        Their shapes and types must be the same for every `v`, and determine the counted bytes. A bool takes one bit.
        """
        raise NotImplementedError

    def decode(self, layout: Layout, rng: Generator, **sent: Any) -> Tensor:
        """Return the vector, shape (d), for a result of `encode`. `rng` starts in the same state as it did there."""
        raise NotImplementedError

    def contraction(self, d: int) -> float:
        """Return a δ from 0 to 1 for which E‖C(v) − v‖² ≤ (1 − δ)‖v‖². It sets EControl's default step. The default is 0."""
        return 0


class Participation:
    """Base class for client sampling schemes, which you select with `participation: { kind: NAME }`."""

    def select(self, round: int, clients: int, rng: np.random.Generator) -> Iterable[int]:
        """
        Return the IDs of the participants, from 0 to `clients` − 1, or a boolean mask of shape (clients). Rounds start at 1.

        Add an argument `losses` to receive the global model's training loss on each client, as an array of shape (clients).
        """
        raise NotImplementedError

    def probability(self, client: int) -> Optional[float]:
        """Return the share of rounds in which a client takes part, for `weighting: inverse_probability`. The default is unknown."""
        return None
