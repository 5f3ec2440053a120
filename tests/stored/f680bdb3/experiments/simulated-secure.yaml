name: simulated-secure
seed: 3
rounds: 30
data: { source: federated-npz, path: clients.npz }
model: { kind: linear }
local: { steps: 2, batch_size: 8, learning_rate: 0.1 }
algorithm: { name: scaffold }
secure_aggregation: { max_samples: 32 }
participation: { kind: trace, path: trace.npz }
