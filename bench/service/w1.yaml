# w1 with participants that are drawn, for more rounds than its trace has.
name: w1
seed: 1
rounds: 100
device: cpu
data: { source: fashion-mnist, clients: 100, partition: { kind: file, path: ../w1/partition.npz } }
model: { kind: mlp, hidden: [200], init: { path: ../w1/init.npz } }
local: { epochs: 1, batch_size: 32, learning_rate: 0.05 }
algorithm: { name: fedavg, weighting: samples }
participation: { kind: uniform, count: 10 }
evaluation: { every: 0, clients: 1 }
