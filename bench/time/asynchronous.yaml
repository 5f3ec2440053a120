name: asynchronous
rounds: 100000
data: { source: fashion-mnist, clients: 1000, partition: { kind: file, path: ../w3/partition.npz } }
model: { kind: linear }
local: { epochs: 1, batch_size: 20, learning_rate: 0.01 }
algorithm: { name: fedavg }
devices: { kind: log-normal, per_sample: 5ms, sigma: 0.6, jitter: 0.1 }
schedule: { kind: asynchronous, concurrency: 100, staleness: { kind: polynomial } }
evaluation: { every: 0 }
