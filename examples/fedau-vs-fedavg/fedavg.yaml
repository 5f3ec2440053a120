# time: about 3 s
# FedAvg, which averages over the participants of each round.
# See examples/fedau-vs-fedavg/README.md. To run the comparison:
#   ./starling run examples/fedau-vs-fedavg/*.yaml --out runs/fedau-vs-fedavg
#   ./starling compare runs/fedau-vs-fedavg/*/*
name: fedavg
seed: 1
rounds: 1000
data: { source: digits, clients: 50, partition: { kind: dirichlet, alpha: 0.1 } }
model: { kind: linear }
local: { steps: 5, batch_size: 16, learning_rate: 0.02 }
algorithm: { name: fedavg, weighting: uniform }
participation: { kind: bernoulli, mean: 0.1, min: 0.02, label_alpha: 0.1 }
evaluation: { every: 10 }
