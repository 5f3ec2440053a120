# 20 clients, each with its own mix of handwritten digits, train one model together.
#
#   starling run NAME.yaml                                     # about a second
#   starling run NAME.yaml --set local.learning_rate=0.1       # overrides a key for one run
#   starling data show NAME.yaml                               # shows how the data is partitioned
#   starling algorithms --pages docs                           # writes docs/experiment-file.md: every section and key
#   starling schema > starling.schema.json                     # enables completion and help in your editor
#
# Alternatives are commented out. To use one, uncomment it and delete the active line with the same key.

seed: 1                         # seeds all randomness, so the same file gives the same model
rounds: 30

# The dataset and its partition across clients. digits ships with Starling; fashion-mnist, mnist, cifar10 and cifar100 are downloaded.
# For your own files, use csv, npz, parquet, images, libsvm or leaf: { source: csv, path: table.csv, loss_samples: 4096, clients: 20 }.
# loss_samples estimates train_loss from a part of a large dataset, which makes evaluation much faster and does not affect training.
data: { source: digits, loss_samples: 4096, clients: 20, partition: { kind: dirichlet, alpha: 0.3 } }   # non-IID; a smaller alpha gives each client fewer classes
# data: { source: digits, loss_samples: 4096, clients: 20, partition: { kind: iid } }   # the same distribution on every client
# data: { source: digits, loss_samples: 4096, clients: 20, partition: { kind: pathological, classes_per_client: 2 } }

# For images of at least 28x28 pixels, you can also use lenet5, cnn or resnet18-gn.
model: { kind: mlp, hidden: [64] }
# model: { kind: linear }

# Local training on each client in a round.
local: { epochs: 3, batch_size: 16, learning_rate: 0.2 }
# local: { steps: 20, batch_size: 16, learning_rate: 0.2, learning_rate_decay: 0.98, momentum: 0.9 }
# local: { epochs: 3, batch_size: 16, learning_rate: 0.002, optimizer: { kind: adamw } }

# `starling algorithms` lists all algorithms, and `starling algorithms fedau` describes one and its options.
algorithm: { name: fedavg }
# algorithm: { name: fedprox, mu: 0.1 }
# algorithm: { name: scaffold }
# algorithm: { name: fedau }

# Client sampling. Here, ten clients are drawn at random in each round.
participation: { kind: uniform, count: 10 }
# participation: { kind: full }
# participation: { kind: bernoulli, probability: 0.3 }

# Compress uploads to the largest 10 % of the values. Error feedback adds the rest to the next update.
# compression: { up: { kind: top_k, fraction: 0.1, error_feedback: true } }

# Simulate how long training takes on other devices and networks.
# devices: { kind: log-normal, per_sample: 5ms }
# network: { kind: constant, down: 8Mbit, up: 1Mbit, latency: 10ms }

# Add columns to metrics.csv, and stop early at a target accuracy.
# evaluation: { metrics: [f1], stop_at_accuracy: 0.95 }

# In decentralised training, nodes exchange models with their neighbours. Use these three lines together.
# algorithm: { name: dfedavg }
# participation: { kind: full }
# topology: { kind: ring }

# With many nodes and a large test set, estimate mean_node_accuracy from 500 test samples per node.
# evaluation: { node_samples: 500 }
