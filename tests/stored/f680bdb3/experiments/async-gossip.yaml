name: async-gossip
seed: 5
rounds: 60
data: { source: digits, clients: 6, partition: { kind: dirichlet, alpha: 0.5 } }
model: { kind: linear }
local: { steps: 1, batch_size: 8, learning_rate: 0.1 }
algorithm: { name: ad_psgd }
topology: { kind: ring }
devices: { kind: constant, per_sample: 1ms, jitter: 1.5 }
evaluation: { every: 10 }
parallelism: 1
output: { checkpoint_seconds: 0 }
