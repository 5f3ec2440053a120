# time: about 1 s
# DFedAvg with 100 nodes, for a sweep over graphs and over the placement of the clients. See docs/guides/topologies.md.
name: dfedavg-100
seed: 1
rounds: 60
data: { source: digits, clients: 100, partition: { kind: dirichlet-per-client, alpha: 0.1 } }
model: { kind: mlp, hidden: [32] }
local: { steps: 5, batch_size: 16, learning_rate: 0.2 }
algorithm: { name: dfedavg }
topology: { kind: ring, placement: mixed }
evaluation: { every: 20, per_node: true }
