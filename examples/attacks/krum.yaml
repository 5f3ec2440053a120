# time: about 1 s
name: krum
rounds: 200
data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 1 } }
model: { kind: linear }
local: { epochs: 2, batch_size: 16, learning_rate: 0.05 }
algorithm: { name: fedavg }
attack: { kind: sign_flip, count: 5, scale: 4 }
aggregation: { kind: krum, attackers: 5 }
evaluation: { every: 10 }
