# time: about 3 s
# FedAU, which estimates how often each client participates.
# See examples/fedau-vs-fedavg/README.md. To run the comparison:
#   ./starling run examples/fedau-vs-fedavg/*.yaml --out runs/fedau-vs-fedavg
#   ./starling compare runs/fedau-vs-fedavg/*/*
name: fedau
seed: 1
rounds: 1000
data: { source: digits, clients: 50, partition: { kind: dirichlet, alpha: 0.1 } }
model: { kind: linear }
local: { steps: 5, batch_size: 16, learning_rate: 0.02 }
algorithm: { name: fedau, interval_cutoff: 50 }
participation: { kind: bernoulli, mean: 0.1, min: 0.02, label_alpha: 0.1 }
evaluation: { every: 10 }
