# onebit_baseline.py has the same settings.
name: onebit
parallelism: 1
rounds: 70
data: { source: mnist, clients: 10, partition: { kind: dirichlet-per-client, alpha: 0.5 } }
model: { kind: mlp, hidden: [1024, 200] }
local: { steps: 1, batch_size: 32, learning_rate: 0.001 }
algorithm: { name: onebit_adam, warmup_rounds: 14, epsilon: 0.001 }
evaluation: { every: 35 }
