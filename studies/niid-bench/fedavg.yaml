name: fedavg
seed: 1
rounds: 50
data:
  source: fashion-mnist
  clients: 10
  partition: { kind: dirichlet, alpha: 0.5, min_samples: 10 }
model: { kind: lenet5 }
local: { epochs: 10, batch_size: 64, learning_rate: 0.01, momentum: 0.9, weight_decay: 0.00001 }
algorithm: { name: fedavg }
evaluation: { every: 1, clients: 1, objective: uniform }
