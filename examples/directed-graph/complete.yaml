# time: about 1 s
# DFedAvg on the complete graph, which sends five times as many messages.
# See examples/directed-graph/README.md.
name: complete
seed: 1
rounds: 600
data: { source: digits, clients: 10, partition: { kind: pathological, classes_per_client: 1 }, order: index }
model: { kind: linear }
local: { steps: 1, batch_size: full, learning_rate: 0.05 }
algorithm: { name: dfedavg }
topology: { kind: complete }
evaluation: { every: 10 }
