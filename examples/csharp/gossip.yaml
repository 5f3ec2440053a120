rounds: 10
data: { source: digits, clients: 8, partition: { kind: dirichlet-per-client, alpha: 0.1 } }
model: { kind: net }
local: { steps: 5, batch_size: 16, learning_rate: 0.3 }
algorithm: { name: dfedavg }
topology: { kind: ring }
