name: many
rounds: 20
data: { source: external, features: 64, classes: 10, external_clients: 500 }
model: { kind: linear }
local: { steps: 1, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: fedavg }
federation: { min_clients: 500 }
