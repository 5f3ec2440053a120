# time: about 2 s
# FedSGD takes one full-batch step per round. See docs/guides/core-algorithms.md.
name: fedsgd
seed: 1
rounds: 200
data: { source: digits, clients: 20, partition: { kind: pathological, classes_per_client: 2 } }
model: { kind: mlp, hidden: [32] }
participation: { kind: uniform, count: 10 }
evaluation: { stop_at_accuracy: 0.9 }
algorithm: { name: fedavg }
local: { steps: 1, batch_size: full, learning_rate: 1 }
