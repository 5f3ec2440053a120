# time: about 1 s
# Edge servers aggregate every 15 local steps, and the cloud aggregates every 60.
# See examples/edge-servers/README.md.
name: every-15-steps
seed: 1
rounds: 32
data: { source: digits, clients: 20, partition: { kind: pathological, classes_per_client: 1 }, order: index }
model: { kind: linear }
local: { steps: 15, batch_size: full, learning_rate: 0.2 }
algorithm: { name: fedavg }
hierarchy: { edge_servers: 4, cloud_every: 4 }
evaluation: { every: 4 }   # after every cloud round
