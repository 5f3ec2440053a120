# What a round costs when there is next to nothing to compute.
name: empty
seed: 1
rounds: 1000
device: cpu
data: { source: digits, clients: 2 }
model: { kind: linear }
local: { steps: 1, batch_size: 1, learning_rate: 0.05 }
algorithm: { name: fedavg }
evaluation: { every: 0 }
