name: large
rounds: 2
data: { source: external, features: 784, classes: 10, external_clients: 64 }
model: { kind: mlp, hidden: [8192] }
local: { steps: 1, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: fedavg }
federation: { min_clients: 64 }
