name: plain
rounds: 4
data: { source: external, features: 64, classes: 10, external_clients: 100 }
model: { kind: mlp, hidden: [13334] }
local: { steps: 1, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: fedavg }
federation: { min_clients: 100 }
