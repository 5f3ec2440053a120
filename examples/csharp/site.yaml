rounds: 10
data: { source: external, external_clients: 1, features: 2, classes: 2 }
model: { kind: linear }
local: { steps: 5, batch_size: 16, learning_rate: 0.5 }
algorithm: { name: fedavg }
