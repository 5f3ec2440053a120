"""
Epidemic Learning (de Vos et al., NeurIPS 2023), in its local variant: each node sends to a few random others, and takes the plain mean of
its own model and those that arrive. The method is this topology with the algorithm dfedavg.
"""
import numpy as np
import starling


class Epidemic(starling.Topology):
    fanout: int = 2     # the number s of receivers of each node
    cycle: int = 100    # the graphs repeat after so many gossip steps

    def graphs(self, nodes, rng):
        for _ in range(self.cycle):
            received = np.eye(nodes)
            for sender in range(nodes):
                others = np.delete(np.arange(nodes), sender)
                received[rng.choice(others, self.fanout, replace=False), sender] = 1
            yield received / received.sum(1, keepdims=True)
