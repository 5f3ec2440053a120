# Table 8 of arXiv:2409.17446, as in mingxiang12/FedAWE at e0b8538. draw_inputs.py writes the partition and the trace.
# The model is in studies/papers/fedau/full/network.py.
name: fedau
seed: 101
rounds: 180
data:
  source: cifar10
  clients: 100
  partition: { kind: file, path: partition.npz }
  normalise: { mean: [0.4914, 0.4822, 0.4465], deviation: [0.2023, 0.1994, 0.2010] }
  augment: { flip: true, crop: 4 }
model: { kind: FedAuCnn }
local: { steps: 10, batch_size: 128, learning_rate: 0.05, schedule: { kind: inverse_sqrt, timescale: 10 }, drop_last: true }
algorithm: { name: fedau, interval_cutoff: 50, server_learning_rate: 1 }
participation: { kind: trace, path: trace.npz }
evaluation: { every: 10, clients: 1 }
