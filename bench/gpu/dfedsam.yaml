# The round of DFedSAM's paper with one epoch in place of five.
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
local: { epochs: 1, batch_size: 128, learning_rate: 0.05 }
algorithm: { name: dfedsam, rho: 0.01 }
topology: { kind: ring }
evaluation: { every: 10 }
