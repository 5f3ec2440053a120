# Eight workers with 128 images each, as in the paper of 1-bit Adam.
# workloads.py has the same settings for the plain script.
device: cuda
rounds: 100
data:
  source: cifar10
  normalise: { mean: [0.491, 0.482, 0.447], deviation: [0.247, 0.243, 0.262] }
  augment: { flip: true, crop: 4 }
  clients: 8
  partition: { kind: iid }
model: { kind: resnet18 }
local: { steps: 1, batch_size: 128, learning_rate: 0.0001 }
algorithm: { name: onebit_adam, warmup_rounds: 20 }
evaluation: { every: 100 }
