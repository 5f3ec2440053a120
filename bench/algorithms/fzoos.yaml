name: fzoos
seed: 1
rounds: 5
device: cpu
parallelism: 1
data: { source: fashion-mnist, train_samples: 120, clients: 2, partition: { kind: iid } }
model: { kind: mlp, hidden: [200], init: { path: ../w1/init.npz } }
local: { steps: 5, batch_size: full, learning_rate: 0.1 }
algorithm: { name: fzoos, features: 50, history: 30, extra: 5 }
evaluation: { every: 0 }
