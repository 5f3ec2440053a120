# time: about 1 s
# Stochastic gradient push on a directed ring in which node 0 also sends to every other node.
# See examples/directed-graph/README.md.
name: sgp
seed: 1
rounds: 600
data: { source: digits, clients: 10, partition: { kind: pathological, classes_per_client: 1 }, order: index }
model: { kind: linear }
local: { steps: 1, batch_size: full, learning_rate: 0.05 }
algorithm: { name: sgp }
topology: { kind: edges, path: edges.csv, directed: true }
evaluation: { every: 10 }
