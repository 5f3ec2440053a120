# ResNet-18 with a tenth of the coordinates, as in EControl's paper.
# workloads.py has the same settings for the plain script.
device: cuda
rounds: 100
data:
  source: cifar10
  normalise: { mean: [0.491, 0.482, 0.447], deviation: [0.247, 0.243, 0.262] }
  augment: { flip: true, crop: 4 }
  clients: 10
  partition: { kind: dirichlet-per-client, alpha: 0.5 }
model: { kind: resnet18 }
local: { steps: 1, batch_size: 32, learning_rate: 0.01 }
algorithm: { name: econtrol, eta: 0.1 }
compression: { up: { kind: top_k, fraction: 0.1 } }
evaluation: { every: 100 }
