name: feddyn
seed: 1
rounds: 60
data:
  source: fashion-mnist
  train_samples: 10000
  clients: 100
  partition: { kind: dirichlet-per-client, alpha: 0.1 }
model: { kind: lenet5 }
local: { epochs: 5, batch_size: 10, learning_rate: 0.05, learning_rate_decay: 0.998, weight_decay: 0.001, clip_norm: 10 }
algorithm: { name: feddyn, alpha: 0.1 }
participation: { kind: uniform, count: 10 }
evaluation: { every: 3, clients: 1 }
