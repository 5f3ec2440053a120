# w3 with participants that are drawn, for more rounds than its trace has.
name: w3
seed: 1
rounds: 500
device: cpu
data: { source: fashion-mnist, clients: 1000, partition: { kind: file, path: ../w3/partition.npz } }
model: { kind: linear, init: { path: ../w3/init.npz } }
local: { epochs: 1, batch_size: 20, learning_rate: 0.05 }
algorithm: { name: fedavg, weighting: samples }
participation: { kind: uniform, count: 100 }
evaluation: { every: 0, clients: 1 }
