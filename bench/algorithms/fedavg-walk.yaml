name: fedavg-walk
seed: 1
rounds: 62
device: cpu
parallelism: 1
data: { source: fashion-mnist, clients: 100, partition: { kind: file, path: ../w1/partition.npz } }
model: { kind: mlp, hidden: [200], init: { path: ../w1/init.npz } }
local: { epochs: 1, batch_size: 32, learning_rate: 0.05 }
algorithm: { name: fedavg, weighting: uniform }
participation: { kind: walk, repulsion: 5 }
topology: { kind: ring }
evaluation: { every: 0 }
