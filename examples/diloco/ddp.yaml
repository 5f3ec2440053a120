# time: about 2 s
# Data-parallel baseline: the clients exchange gradients after every step.
# See examples/diloco/README.md. To run the comparison:
#   ./starling run examples/diloco/*.yaml --out runs/diloco
#   ./starling compare runs/diloco/*/* --target 0.95
name: ddp
seed: 1
rounds: 1000
data: { source: digits, clients: 4 }
model: { kind: mlp, hidden: [256, 256] }
local: { steps: 1, batch_size: 16, learning_rate: 1 }
algorithm: { name: fedopt, server_learning_rate: 0.001, optimizer: { kind: adamw } }
devices: { kind: constant, per_sample: 200us }
network: { kind: edges, path: links.csv, all_reduce: ring }
evaluation: { every: 20 }
