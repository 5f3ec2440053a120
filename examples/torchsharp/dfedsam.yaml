rounds: 20
data: { source: digits, clients: 8, partition: { kind: dirichlet, alpha: 0.5 } }
model: { kind: net }
local: { steps: 5, batch_size: 16, learning_rate: 0.05 }
algorithm: { name: dfedsam, rho: 0.01 }
topology: { kind: ring }
