"""Two decentralised algorithms, which match the built-in dfedsam and choco_sgd."""

import starling


class DFedSam(starling.Gossip):
    """DFedSAM (Shi et al., ICML 2023). With more than one phase, it is DFedSAM-MGS."""

    rho: float = 0.01
    phases: int = 1
    passes = 2

    def send(self, f, x):
        y = x.clone()
        if f.phase == 0:
            for batch in f.batches():
                g = f.gradient(y, batch)
                y -= f.rate * f.gradient(y + self.rho * g / (g.norm() + 1e-12), batch)
        return dict(x=x, z=y)

    def mix(self, f, x, *, z):
        return dict(x=z)


class Choco(starling.Gossip):
    """CHOCO-SGD (Koloskova et al., ICML 2019). `copy` is what the neighbours know of x, and `total` is the weighted sum of all copies."""

    consensus_step: float = 0.3
    fixed_graph = True

    def send(self, f, x, copy, total):
        y = f.train(x)
        q = f.pack(y - copy)
        return dict(x=y, copy=copy + q, total=total, q=q)

    def mix(self, f, x, copy, total, *, q):
        total = total + q
        return dict(x=x + self.consensus_step * (total - copy), copy=copy, total=total)
