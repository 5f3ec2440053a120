"""FedAMP (Huang et al., AAAI 2021): each client is pulled towards its own mixture of the models that are similar to it."""
import torch
import starling


class FedAMP(starling.Algorithm):
    alpha: float = 0.5      # the server's step size; with N clients, keep it below sigma / (N − 1)
    sigma: float = 50.0     # the scale of the attention function A(s) = 1 − exp(−s/σ)
    pull: float = 0.1       # the weight λ of the regularisation

    def init(self, x, layout, *, clients):
        return dict(models=x.repeat(clients, 1), own=x)

    def message(self, t, client, models):
        differences = models - models[client]
        weights = self.alpha * torch.exp(-differences.square().sum(1) / self.sigma) / self.sigma     # ξ_ij = α A′(‖w_i − w_j‖²)
        return dict(u=models[client] + weights @ differences)                                      # u_i = Σ_j ξ_ij w_j

    def client(self, f, u, *, own):
        w = u.clone()
        for batch in f.batches():
            w -= f.rate * (f.gradient(w, batch) + self.pull / self.alpha * (w - u))                # minimise F_i(w) + λ/(2α) ‖w − u_i‖²
        return dict(w=w, own=w)

    def server(self, t, x, models, *, w: starling.Each):
        models[t.senders] = w
        return dict(x=models.mean(0), models=models)

    def personal(self, *, own):
        return own
