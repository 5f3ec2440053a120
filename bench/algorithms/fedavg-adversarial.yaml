name: fedavg-adversarial
seed: 1
rounds: 4
device: cpu
parallelism: 1
data: { source: fashion-mnist, clients: 100, partition: { kind: file, path: ../w1/partition.npz } }
model: { kind: mlp, hidden: [200], init: { path: ../w1/init.npz } }
local: { epochs: 1, batch_size: 32, learning_rate: 0.05, adversarial: { radius: 0.1, steps: 3, step: 0.04, lower: 0, upper: 1 } }
algorithm: { name: fedavg }
participation: { kind: trace, path: ../w1/trace.npz }
evaluation: { every: 0 }
