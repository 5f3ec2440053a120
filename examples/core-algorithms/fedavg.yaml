# time: about 2 s
# FedAvg trains for four local epochs per round. See docs/guides/core-algorithms.md.
name: fedavg
seed: 1
rounds: 200
data: { source: digits, clients: 20, partition: { kind: pathological, classes_per_client: 2 } }
model: { kind: mlp, hidden: [32] }
participation: { kind: uniform, count: 10 }
evaluation: { stop_at_accuracy: 0.9 }
algorithm: { name: fedavg }
local: { epochs: 4, batch_size: 16, learning_rate: 0.2 }
