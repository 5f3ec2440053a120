# The round of FedSpeed's paper.
# workloads.py has the same settings for the plain script.
device: cuda
rounds: 10
data:
  source: cifar10
  normalise: { mean: [0.491, 0.482, 0.447], deviation: [0.247, 0.243, 0.262] }
  augment: { flip: true, crop: 4 }
  clients: 100
  partition: { kind: dirichlet-per-client, alpha: 0.6 }
model: { kind: resnet18-gn, stem: pooled }
local: { epochs: 5, batch_size: 50, learning_rate: 0.1, weight_decay: 0.001, clip_norm: 10 }
algorithm: { name: fedspeed, lambda: 10, rho: 0.1 }
participation: { kind: uniform, count: 10 }
evaluation: { every: 10 }
