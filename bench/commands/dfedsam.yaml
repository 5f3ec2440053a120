# dfedsam_baseline.py has the same settings.
name: dfedsam
parallelism: 1
rounds: 30
data:
  source: cifar10
  normalise: { mean: [0.491, 0.482, 0.447], deviation: [0.247, 0.243, 0.262] }
  augment: { flip: true, crop: 4 }
  clients: 16
  partition: { kind: dirichlet-per-client, alpha: 0.5 }
model: { kind: lenet5 }
local: { steps: 5, batch_size: 32, learning_rate: 0.1 }
algorithm: { name: dfedsam, rho: 0.01 }
topology: { kind: ring }
evaluation: { every: 30 }
