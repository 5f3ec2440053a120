name: fedpca
seed: 1
rounds: 8
device: cpu
parallelism: 1
data: { source: fashion-mnist, clients: 100, partition: { kind: file, path: ../w1/partition.npz } }
model: { kind: subspace, components: 10 }
local: { steps: 5, batch_size: 32, learning_rate: 0.001 }
algorithm: { name: fedpca }
participation: { kind: trace, path: ../w1/trace.npz }
evaluation: { every: 0 }
