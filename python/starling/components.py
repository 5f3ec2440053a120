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
        Return a graph on the nodes 0 to `nodes` − 1, or a list of up to 65,536 graphs that are used in a cycle, one per gossip step. Their union
        must be connected. `rng` is seeded by Starling. A graph has one of these forms:

        - A list of pairs of nodes, which gets Metropolis weights. With `directed`, a sender gives equal shares to itself and its receivers.
        - A NetworkX `Graph` or `DiGraph`, weighted in the same way. Edge attributes are ignored, and named nodes are numbered in sorted order.
        - A mixing matrix of shape (nodes, nodes), whose row i belongs to receiver i. The diagonal must be positive, and rows and columns must
          sum to 1. The columns suffice for `sgp` and a `Gossip` with `push_sum`. The rows suffice for `dfedavg`, `dfedavgm`, `dfedsam`, `dpsgd`
          and any other `Gossip` without `fixed_graph`.

        Add a keyword-only argument `label_counts` to receive each node's number of samples in each class, as integers of shape (nodes, classes).
        """
        raise NotImplementedError


class Compressor:
    """
    Base class for compressors, which you select with `compression: { up: { kind: NAME } }`.

    `encode` can take further keyword-only arguments, which must have no defaults:

    - `round` starts at 1. `client` is the sender's ID, or None for the server. `decode` can take these two as well.
    - Any other argument is state, which each client keeps between messages. Return its initial value in a dict from `init(self, layout, rng)`,
      whose `rng` is the same for all clients. `encode` returns the next value under the same name, with the same shapes and types.
      State is sent only if `decode` has an argument of that name.
    """

    def encode(self, v: Tensor, layout: Layout, rng: Generator) -> Dict[str, Any]:
        """
        Return what is sent for `v`, shape (d), by name: tensors, numbers, or lists of them.

        Their shapes and types must be the same for every `v`, and determine the counted bytes. A bool takes one bit, rounded up to whole
        bytes per tensor.
        """
        raise NotImplementedError

    def decode(self, layout: Layout, rng: Generator, **sent: Any) -> Tensor:
        """
        Return the vector, shape (d), that the receiver uses. The entries that `encode` returned arrive as keyword arguments, as in `decode(self,
        layout, rng, *, p, q)`. `rng` starts in the same state as in `encode`, so random indices need not be sent.
        """
        raise NotImplementedError

    def contraction(self, d: int) -> float:
        """Return a δ from 0 to 1 for which E‖C(v) − v‖² ≤ (1 − δ)‖v‖². The default is 0. EControl's `eta` defaults to min(0.1, δ)."""
        return 0


class Participation:
    """Base class for client sampling schemes, which you select with `participation: { kind: NAME }`."""

    def select(self, round: int, clients: int, rng: np.random.Generator) -> Iterable[int]:
        """
        Return the IDs of the participants, from 0 to `clients` − 1, or a boolean mask of shape (clients). Rounds start at 1, and `rng`
        is seeded for this round.

        Add an argument `losses` to receive the global model's training loss on each client, as an array of shape (clients). For
        `starling plan`, and once as a trial, the losses are made up.
        """
        raise NotImplementedError

    def probability(self, client: int) -> Optional[float]:
        """Return the share of rounds in which a client takes part, for `weighting: inverse_probability`. The default is unknown."""
        return None
