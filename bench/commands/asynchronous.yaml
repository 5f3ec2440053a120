# asynchronous_baseline.py has the same settings.
name: asynchronous
parallelism: 1
rounds: 1000
data: { source: mnist, clients: 200 }
model: { kind: mlp, hidden: [200, 200] }
local: { steps: 5, batch_size: 32, learning_rate: 0.1 }
algorithm: { name: fedavg }
devices: { kind: log-normal, per_sample: 5ms }
schedule: { kind: asynchronous, concurrency: 10 }
