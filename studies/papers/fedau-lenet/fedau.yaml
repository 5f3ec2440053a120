# The setting of ../fedau, with clients of equal size in place of 2 to 1,449 samples.
name: fedau
seed: 101
rounds: 2000
data:
  source: cifar10
  clients: 250
  partition: { kind: dirichlet-per-client, alpha: 0.1 }
  normalise: { mean: [0.4914, 0.4822, 0.4465], deviation: [0.2023, 0.1994, 0.2010] }
  augment: { flip: true, crop: 4 }
model: { kind: lenet5 }
local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
algorithm: { name: fedau, interval_cutoff: 50, server_learning_rate: 1 }
participation: { kind: bernoulli, mean: 0.1, min: 0.02, label_alpha: 0.1 }
evaluation: { every: 25, clients: 1 }
