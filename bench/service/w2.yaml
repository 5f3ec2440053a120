# w2 with participants that are drawn, as in the other files here.
name: w2
seed: 1
rounds: 4
device: cpu
data: { source: fashion-mnist, clients: 100, partition: { kind: file, path: ../w1/partition.npz } }
model: { kind: cnn, init: { path: ../w2/init.npz } }
local: { epochs: 1, batch_size: 32, learning_rate: 0.05 }
algorithm: { name: fedavg, weighting: samples }
participation: { kind: uniform, count: 10 }
evaluation: { every: 0, clients: 1 }
