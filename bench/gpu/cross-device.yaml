# The settings of pfl-research's CIFAR-10 benchmark, which has 1,500 rounds. The model is in cross_device_plug_in.py.
# workloads.py has the same settings for the plain script.
device: cuda
rounds: 100
data:
  source: cifar10
  normalise: { mean: [0.491, 0.482, 0.447], deviation: [0.247, 0.243, 0.262] }
  clients: 1000
  partition: { kind: iid }
model: { kind: TwoConvolutions }
local: { epochs: 1, batch_size: 10, learning_rate: 0.1 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 50 }
evaluation: { every: 10 }
