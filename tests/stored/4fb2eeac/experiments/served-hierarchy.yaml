name: served-hierarchy
seed: 5
rounds: 120
data: { source: digits, clients: 6, train_samples: 300, partition: { kind: dirichlet, alpha: 0.5, min_samples: 12 } }
model: { kind: mlp, hidden: [8] }
local: { steps: 3, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: fedavg }
evaluation: { every: 10 }
parallelism: 1
hierarchy: { cloud_every: 7 }
devices: { kind: log-normal, per_sample: 1ms }
network: { kind: constant, up: 2Mbit, down: 5Mbit, sites: [{ clients: 3, up: 1Mbit, down: 1Mbit }, { clients: 3, up: 2Mbit, down: 2Mbit }] }
participation: { kind: uniform, count: 4 }
compression: { up: { kind: top_k, fraction: 0.2, error_feedback: true } }
