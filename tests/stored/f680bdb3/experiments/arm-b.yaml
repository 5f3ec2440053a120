name: arm-b
seed: 1
rounds: 8
data: { source: digits, clients: 4 }
model: { kind: linear }
local: { steps: 2, batch_size: 8, learning_rate: 0.1 }
parallelism: 1
algorithm: { name: scaffold }
