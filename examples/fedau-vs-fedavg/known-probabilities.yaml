# time: about 3 s
# FedAvg weighted by the inverse of the true participation probabilities.
# See examples/fedau-vs-fedavg/README.md. To run the comparison:
#   ./starling run examples/fedau-vs-fedavg/*.yaml --out runs/fedau-vs-fedavg
#   ./starling compare runs/fedau-vs-fedavg/*/*
name: known-probabilities
seed: 1
rounds: 1000
data: { source: digits, clients: 50, partition: { kind: dirichlet, alpha: 0.1 } }
model: { kind: linear }
local: { steps: 5, batch_size: 16, learning_rate: 0.02 }
algorithm: { name: fedavg, weighting: inverse_probability }
participation: { kind: bernoulli, mean: 0.1, min: 0.02, label_alpha: 0.1 }
evaluation: { every: 10 }
