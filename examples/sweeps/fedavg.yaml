# time: about 1 s
# FedAvg as one arm of a sweep over the data heterogeneity. See docs/guides/studies.md.
name: fedavg
seed: 1
rounds: 30
data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [32] }
local: { steps: 10, batch_size: 16, learning_rate: 0.2 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 5 }
