"""The client side of the algorithms: what the client sends after local training, and the state that it keeps.

Client state is an immutable tuple of integers. A new state replaces it once the server has accepted the reply.
"""

import numpy as np


class FedAvg:
    """McMahan et al., "Communication-efficient learning of deep networks from decentralized data", AISTATS 2017."""

    initial = ()

    def __init__(self, options):
        pass

    def upload(self, state, delta, round):
        """Returns the message to send in this round and the new client state."""
        return delta, state


class FedAU:
    """Wang, Ji, "A lightweight method for tackling unknown participation statistics in federated averaging", ICLR 2024.

    The update is weighted by the mean interval between the client's participations so far.
    """

    initial = (0, 0)  # the number of intervals so far (M in the paper), and the last round in which the client participated

    def __init__(self, options):
        self.cutoff = options["interval_cutoff"]

    def upload(self, state, delta, round):
        intervals, last = state
        cuts = (round - 1 - last) // self.cutoff if self.cutoff else 0
        count = intervals + cuts
        omega = (last + cuts * (self.cutoff or 0)) / count if count else 1.0
        return np.float32(omega) * delta, (count + 1, round)


BY_NAME = {"fedavg": FedAvg, "fedau": FedAU}


def of(configuration):
    """Creates the algorithm that the experiment specifies."""
    options = configuration["algorithm"]
    if options["name"] not in BY_NAME:
        raise ValueError(f"this client supports only {' and '.join(BY_NAME)}, but the experiment uses {options['name']}")
    for direction, compressor in (configuration.get("compression") or {}).items():
        if compressor["kind"] != "none":
            raise ValueError(f"this client does not support compression, but compression.{direction} is {compressor['kind']}")
    return BY_NAME[options["name"]](options)
