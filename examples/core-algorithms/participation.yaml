# time: about 2 s
# FedAU's study: how often a client takes part depends on its classes. See docs/guides/core-algorithms.md.
name: participation
seed: 1
rounds: 1000
data: { source: digits, clients: 20, partition: { kind: pathological, classes_per_client: 2 } }
model: { kind: linear, init: zeros, regulariser: { kind: l2, lambda: 0.01 } }
local: { steps: 1, batch_size: full, learning_rate: 0.3, schedule: { kind: cosine } }
participation: { kind: bernoulli, mean: 0.3, min: 0.05, label_alpha: 0.1 }
evaluation: { every: 50, metrics: [gradient_norm] }
algorithm: { name: fedavg }
