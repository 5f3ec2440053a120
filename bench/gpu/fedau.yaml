# Few small steps per round, as in FedAU's paper.
# workloads.py has the same settings for the plain script.
device: cuda
rounds: 100
data:
  source: cifar10
  normalise: { mean: [0.491, 0.482, 0.447], deviation: [0.247, 0.243, 0.262] }
  augment: { flip: true, crop: 4 }
  clients: 250
  partition: { kind: dirichlet-per-client, alpha: 0.5 }
model: { kind: cnn }
local: { steps: 5, batch_size: 16, learning_rate: 0.05 }
algorithm: { name: fedau }
participation: { kind: bernoulli, probability: 0.1 }
evaluation: { every: 10 }
