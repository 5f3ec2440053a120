name: regular
seed: 1
parallelism: 1
rounds: 100
data: { source: digits, clients: 1000, partition: { kind: pool, samples: 20 } }
model: { kind: linear }
local: { epochs: 1, batch_size: 10, learning_rate: 0.1 }
algorithm: { name: dfedsam }
topology: { kind: random-regular, degree: 10 }
evaluation: { every: 0 }
