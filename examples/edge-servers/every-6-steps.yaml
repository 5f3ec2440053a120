# time: about 1 s
# Edge servers aggregate every 6 local steps, and the cloud aggregates every 60.
# See examples/edge-servers/README.md.
name: every-6-steps
seed: 1
rounds: 80
data: { source: digits, clients: 20, partition: { kind: pathological, classes_per_client: 1 }, order: index }
model: { kind: linear }
local: { steps: 6, batch_size: full, learning_rate: 0.2 }
algorithm: { name: fedavg }
hierarchy: { edge_servers: 4, cloud_every: 10 }
evaluation: { every: 10 }   # after every cloud round
