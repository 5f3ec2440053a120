# time: about 1 s
name: no-attack
rounds: 200
data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 1 } }
model: { kind: linear }
local: { epochs: 2, batch_size: 16, learning_rate: 0.05 }
algorithm: { name: fedavg }
evaluation: { every: 10 }
