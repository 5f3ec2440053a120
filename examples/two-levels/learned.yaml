# time: about 1 s
# Bilevel optimisation: each client's weight is learned from the verified labels.
# See examples/two-levels/README.md. To run the comparison:
#   ./starling run examples/two-levels/{equal,checked,learned}.yaml --seeds 5 --out runs/two-levels
name: learned
seed: 1
rounds: 100
data: { source: federated-npz, path: clients.npz }
model: { kind: linear }
bilevel: { upper: { kind: weights, ridge: 0.01 }, upper_rate: 20 }
local: { steps: 5, batch_size: 20, learning_rate: 0.3 }
algorithm: { name: fedavg, weighting: uniform }
evaluation: { every: 5 }
