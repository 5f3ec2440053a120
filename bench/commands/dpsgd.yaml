# dpsgd_baseline.py has the same settings.
name: dpsgd
parallelism: 1
rounds: 10
data: { source: mnist, clients: 200 }
model: { kind: mlp, hidden: [200, 200] }
local:
  steps: 5
  batch_size: 32
  learning_rate: 0.1
  privacy: { kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.00001 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 30 }
evaluation: { every: 0 }
