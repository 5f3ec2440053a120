name: fedavg-shards
seed: 1
rounds: 3000
data: { source: mnist, clients: 100, partition: { kind: shards } }
model: { kind: mlp, hidden: [200, 200] }
local: { epochs: 1, batch_size: 10, learning_rate: 0.22 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 10 }
evaluation: { every: 2, clients: 1, stop_at_accuracy: 0.97, objective: uniform }
