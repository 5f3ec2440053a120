# task_baseline.py has the same settings.
name: task
parallelism: 1
rounds: 24
data: { source: Images, clients: 100, partition: { kind: dirichlet-per-client, alpha: 0.5 } }
model: { kind: Images }
local: { epochs: 1, batch_size: 32, learning_rate: 0.1 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 10 }
evaluation: { every: 24 }
