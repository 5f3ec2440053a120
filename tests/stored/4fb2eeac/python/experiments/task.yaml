name: task
seed: 5
rounds: 50
data: { source: Bags, clients: 3 }
model: { kind: Bags }
local: { steps: 2, batch_size: 8, learning_rate: 0.01, optimizer: { kind: adam, keep_state: true } }
algorithm: { name: fedavg }
evaluation: { every: 10 }
parallelism: 1
output: { checkpoint_seconds: 0 }
