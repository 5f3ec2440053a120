name: sequential-coding
seed: 1
rounds: 8
device: cpu
parallelism: 1
data: { source: fashion-mnist, train_samples: 600, clients: 10, partition: { kind: pool, samples: 600 } }
model: { kind: mlp, hidden: [200], init: { path: ../w1/init.npz } }
local: { steps: 1, batch_size: full, learning_rate: 0.05 }
algorithm: { name: sequential_coding, scheme: m, burst: 1, window: 2, distinct: 1 }
evaluation: { every: 0 }
