name: optex
seed: 5
rounds: 50
data: { source: digits, clients: 3, train_samples: 300, partition: { kind: pool, samples: 300 } }
model: { kind: mlp, hidden: [8] }
local: { steps: 1, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: optex, history: 8 }
evaluation: { every: 10 }
parallelism: 1
output: { checkpoint_seconds: 0 }
