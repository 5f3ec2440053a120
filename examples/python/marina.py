"""
MARINA (Gorbunov et al., ICML 2021): clients send compressed differences of gradients, and now and then a dense gradient. It needs every
client in every round, `local: { steps: 1, batch_size: full }`, and an unbiased compressor in `compression.up`.
"""
import starling


class Marina(starling.Algorithm):
    p: float = 0.2      # the probability of a dense round
    weighting = "uniform"
    passes = 2

    def sends(self, round, rng):
        return ["x", "full"] if round == 1 or rng.random() < self.p else ["x", "diff"]

    def client(self, f, x, *, old):
        batch = next(f.batches())
        if "full" in f.sends:
            return dict(full=f.gradient(x, batch), old=x)
        return dict(diff=f.gradient(x, batch) - f.gradient(old, batch), old=x)

    # Only the first update, diff, is compressed.
    def server(self, t, x, g, *, diff, full):
        if t.participants < t.clients:
            raise ValueError("MARINA needs every client in every round; set participation: { kind: full }")
        g = g + diff if full is None else full
        return dict(x=x - t.rate * g, g=g)
