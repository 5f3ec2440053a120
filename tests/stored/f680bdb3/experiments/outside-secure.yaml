name: outside-secure
seed: 3
rounds: 30
data: { source: external, features: 5, classes: 3, external_clients: 3 }
model: { kind: linear }
local: { steps: 2, batch_size: 8, learning_rate: 0.1 }
algorithm: { name: scaffold }
secure_aggregation: { max_samples: 32 }
