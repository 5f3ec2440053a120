name: adapters
seed: 5
rounds: 60
data: { source: digits, clients: 6, partition: { kind: dirichlet, alpha: 0.5 } }
model: { kind: mlp, hidden: [8], parts: { adapters: { rank: 2, scale: 2 } } }
local: { steps: 3, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: fedavg }
evaluation: { every: 10 }
parallelism: 1
output: { checkpoint_seconds: 0 }
