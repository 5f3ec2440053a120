name: secure
seed: 5
rounds: 60
data: { source: digits, clients: 6, partition: { kind: dirichlet, alpha: 0.5 } }
model: { kind: linear }
local: { steps: 3, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: scaffold }
secure_aggregation: { bits: 16, range: 1, drop_out: 0.05 }
evaluation: { every: 10 }
parallelism: 1
output: { checkpoint_seconds: 0 }
