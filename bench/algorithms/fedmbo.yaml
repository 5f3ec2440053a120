name: fedmbo
seed: 1
rounds: 8
device: cpu
parallelism: 1
data: { source: fashion-mnist, clients: 100, partition: { kind: file, path: ../w1/partition.npz } }
model: { kind: mlp, hidden: [200], init: { path: ../w1/init.npz } }
local: { steps: 1, batch_size: 32, learning_rate: 0.05 }
algorithm: { name: fedmbo, inner_rounds: 2, adjoint_rounds: 3 }
bilevel: { upper: { kind: body, ridge: 0.01 } }
participation: { kind: trace, path: ../w1/trace.npz }
evaluation: { every: 0 }
