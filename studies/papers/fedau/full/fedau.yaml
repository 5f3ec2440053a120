# This is the CIFAR-10 setting of the authors' code, https://github.com/IBM/fedau (README.md and config.py at 6e9cce9).
# The model is a plug-in, so use `starling run network.py fedau.yaml`. For the authors' baseline, add
# --set "algorithm={ name: fedavg, weighting: uniform, server_learning_rate: 1.78 }" --set local.learning_rate=0.0562
#
# Our choices: the clients have exactly equal sizes, whereas the authors' have roughly equal sizes. Each image gets its own
# crop and flip, whereas the authors draw one per batch. The training loss is measured on one client.
#
# The study fedau-cnn runs this setting with another seed and fewer evaluations. docs/concepts/reproductions.md has its result.
name: fedau-full
seed: 1
rounds: 10000
data:
  source: cifar10
  clients: 250
  partition: { kind: dirichlet-per-client, alpha: 0.1 }
  normalise: { mean: [0.4914, 0.4822, 0.4465], deviation: [0.2023, 0.1994, 0.2010] }
  augment: { flip: true, crop: 4 }
model: { kind: FedAuCnn }
local: { steps: 5, batch_size: 16, learning_rate: 0.1, drop_last: true }
algorithm: { name: fedau, interval_cutoff: 50, server_learning_rate: 1 }
participation: { kind: bernoulli, mean: 0.1, min: 0.02, label_alpha: 0.1 }
evaluation: { every: 10, clients: 1 }
