name: fedzo
seed: 1
rounds: 3
device: cpu
parallelism: 1
data: { source: fashion-mnist, clients: 100, partition: { kind: file, path: ../w1/partition.npz } }
model: { kind: mlp, hidden: [200], init: { path: ../w1/init.npz } }
local: { steps: 2, batch_size: 32, learning_rate: 1 }
algorithm: { name: fedzo, directions: 5 }
participation: { kind: trace, path: ../w1/trace.npz }
evaluation: { every: 0 }
