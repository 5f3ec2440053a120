# tensors_baseline.py has the same settings.
name: tensors
parallelism: 1
rounds: 40
data: { source: Digits, clients: 200 }
model: { kind: Digits }
local: { steps: 5, batch_size: 32, learning_rate: 0.1 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 30 }
evaluation: { every: 0 }
