# time: about 2 s
# DiLoCo: the clients exchange updates every 50 steps.
# See examples/diloco/README.md. To run the comparison:
#   ./starling run examples/diloco/*.yaml --out runs/diloco
#   ./starling compare runs/diloco/*/* --target 0.95
name: diloco
seed: 1
rounds: 20
data: { source: digits, clients: 4 }
model: { kind: mlp, hidden: [256, 256] }
local: { steps: 50, batch_size: 16, learning_rate: 0.001, optimizer: { kind: adamw } }
algorithm: { name: diloco }
devices: { kind: constant, per_sample: 200us }
network: { kind: edges, path: links.csv, all_reduce: ring }
evaluation: { every: 1 }
