# LeNet-5, as in bench/commands.
# workloads.py has the same settings for the plain script.
device: cuda
rounds: 100
data:
  source: cifar10
  normalise: { mean: [0.491, 0.482, 0.447], deviation: [0.247, 0.243, 0.262] }
  augment: { flip: true, crop: 4 }
  clients: 100
  partition: { kind: dirichlet-per-client, alpha: 0.5 }
model: { kind: lenet5 }
local: { epochs: 1, batch_size: 32, learning_rate: 0.1 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 10 }
evaluation: { every: 10 }
