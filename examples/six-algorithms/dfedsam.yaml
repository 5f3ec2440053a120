rounds: 60
data: { source: digits, clients: 10, partition: { kind: dirichlet-per-client, alpha: 0.3 } }
model: { kind: mlp, hidden: [32] }
local: { steps: 4, batch_size: 16, learning_rate: 0.1 }
algorithm: { name: dfedsam }
topology: { kind: exponential }
tune: { local.learning_rate: [0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10] }
