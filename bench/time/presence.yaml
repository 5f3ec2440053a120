name: presence
rounds: 100
data: { source: fashion-mnist, clients: 10000 }
model: { kind: linear }
local: { epochs: 1, batch_size: 20, learning_rate: 0.05 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 100 }
devices: { kind: log-normal, per_sample: 5ms, sigma: 0.6, jitter: 0.1 }
availability: { kind: on-off, on: 2h, off: 10h }
schedule: { kind: rounds }
evaluation: { every: 0 }
