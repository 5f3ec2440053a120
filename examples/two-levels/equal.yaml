# time: about 1 s
# All clients have the same weight, including the three with wrong labels.
# See examples/two-levels/README.md. To run the comparison:
#   ./starling run examples/two-levels/{equal,checked,learned}.yaml --seeds 5 --out runs/two-levels
name: equal
seed: 1
rounds: 100
data: { source: federated-npz, path: clients.npz }
model: { kind: linear }
local: { steps: 5, batch_size: 20, learning_rate: 0.3 }
algorithm: { name: fedavg, weighting: uniform }
evaluation: { every: 5 }
