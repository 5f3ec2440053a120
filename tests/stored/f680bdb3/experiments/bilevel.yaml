name: bilevel
seed: 5
rounds: 60
data: { source: federated-npz, path: levels.npz }
model: { kind: linear }
bilevel: { upper: { kind: weights, ridge: 0.01 }, upper_rate: 1 }
local: { steps: 3, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: fedavg, weighting: uniform }
evaluation: { every: 10 }
parallelism: 1
output: { checkpoint_seconds: 0 }
