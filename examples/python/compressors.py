"""Two compressors: top-k, which matches the built-in top_k, and a low-rank approximation."""

import torch

import starling


class TopK(starling.Compressor):
    """Sends the k elements of largest magnitude, in 8k bytes."""

    k: int = 50

    def encode(self, v, layout, rng):
        indices = v.abs().sort(descending=True, stable=True).indices[:self.k]
        return dict(indices=indices.int(), values=v[indices])

    def decode(self, layout, rng, *, indices, values):
        v = torch.zeros(layout.dim)
        v[indices.long()] = values
        return v

    def contraction(self, d):
        return self.k / d


class LowRank(starling.Compressor):
    """Sends each tensor as two factors, from one step of power iteration with a random start."""

    rank: int = 1

    def encode(self, v, layout, rng):
        matrices = [tensor.reshape(len(tensor), -1) for tensor in layout.split(v).values()]
        p = [torch.linalg.qr(m @ torch.randn(m.shape[1], min(self.rank, *m.shape), generator=rng)).Q for m in matrices]
        return dict(p=p, q=[m.T @ left for m, left in zip(matrices, p)])

    def decode(self, layout, rng, *, p, q):
        return layout.join(left @ right.T for left, right in zip(p, q))
