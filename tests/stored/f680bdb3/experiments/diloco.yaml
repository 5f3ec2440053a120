name: diloco
seed: 5
rounds: 60
data: { source: digits, clients: 4 }
model: { kind: linear }
local: { steps: 4, batch_size: 8, learning_rate: 0.001, optimizer: { kind: adamw } }
algorithm: { name: diloco }
devices: { kind: constant, per_sample: 200us }
network: { kind: edges, path: links.csv, all_reduce: ring }
evaluation: { every: 10 }
parallelism: 1
output: { checkpoint_seconds: 0 }
