# time: about 1 s
# The cloud aggregates after every round of 60 local steps, so the edge servers add nothing to FedAvg.
# See examples/edge-servers/README.md.
name: every-60-steps
seed: 1
rounds: 8
data: { source: digits, clients: 20, partition: { kind: pathological, classes_per_client: 1 }, order: index }
model: { kind: linear }
local: { steps: 60, batch_size: full, learning_rate: 0.2 }
algorithm: { name: fedavg }
hierarchy: { edge_servers: 4, cloud_every: 1 }
evaluation: { every: 1 }   # after every cloud round
