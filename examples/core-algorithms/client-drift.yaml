# time: about 2 s
# FedSpeed's study: each client has two classes, so local steps drift apart. See docs/guides/core-algorithms.md.
name: client-drift
seed: 1
rounds: 60
data: { source: digits, train_samples: 400, clients: 10, partition: { kind: pathological, classes_per_client: 2 } }
model: { kind: linear, init: zeros, regulariser: { kind: l2, lambda: 0.01 } }
local: { steps: 8, batch_size: full, learning_rate: 0.1 }
evaluation: { every: 5, metrics: [gradient_norm] }
algorithm: { name: fedavg }
