# time: about 1 s
# A ring whose edges are equally fast.
# See examples/slow-edge/README.md. To run the comparison:
#   ./starling run examples/slow-edge/*.yaml --out runs/slow-edge
#   ./starling compare runs/slow-edge/*/*
name: ring
seed: 1
rounds: 100
data: { source: digits, clients: 8, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [64] }
local: { steps: 5, batch_size: 16, learning_rate: 0.05 }
algorithm: { name: dfedavg }
topology: { kind: ring }
devices: { kind: constant, per_sample: 250us }
network: { kind: edges, path: equal.csv }
evaluation: { every: 5 }
