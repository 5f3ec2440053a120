name: everybody
rounds: 100
data: { source: digits, clients: 131072, partition: { kind: pool, samples: 50 } }
model: { kind: linear }
local: { steps: 5, batch_size: 10, learning_rate: 0.05 }
algorithm: { name: fedavg }
devices: { kind: log-normal, per_sample: 5ms, sigma: 0.6, jitter: 0.1 }
network: { kind: constant, down: 8Mbit, up: 1Mbit, latency: 10ms, server: { up: 1Gbit, down: 1Gbit } }
