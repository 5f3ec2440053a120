rounds: 60
data: { source: digits, clients: 10, partition: { kind: dirichlet-per-client, alpha: 0.3 } }
model: { kind: mlp, hidden: [32] }
local: { steps: 1, batch_size: 64, learning_rate: 0.1 }
algorithm: { name: onebit_adam, warmup_rounds: 15 }
tune: { local.learning_rate: [0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3] }
