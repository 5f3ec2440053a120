# time: about 1 s
# FedSGD, the baseline for examples/quickstart.yaml: one full-batch step per round.
name: fedsgd
seed: 1
rounds: 30
data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [64] }
local: { steps: 1, batch_size: full, learning_rate: 1 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 10 }
