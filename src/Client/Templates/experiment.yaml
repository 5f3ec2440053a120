# 20 clients, each with its own mix of handwritten digits, train one model.
#
#   starling run NAME.yaml
#   starling run NAME.yaml --set local.learning_rate=0.1
#   starling data show NAME.yaml
#
# `starling schema > starling.schema.json` enables completion in your editor.
# Alternatives are commented out. To use one, uncomment it and delete the active
# section with the same key.

seed: 1                       # the same seed gives the same model
rounds: 30

# digits ships with Starling. fashion-mnist, mnist, cifar10 and cifar100 are
# downloaded. For your own files, add a path, and use the source csv, npz,
# parquet, images, libsvm or leaf.
data:
  source: digits
  clients: 20
  partition:
    kind: dirichlet           # non-IID
    alpha: 0.3                # a smaller alpha gives each client fewer classes
  # partition: { kind: iid }
  # partition: { kind: pathological, classes_per_client: 2 }

# For images of at least 28x28 pixels, you can use lenet5, cnn or resnet18-gn.
model:
  kind: mlp
  hidden: [64]
# model: { kind: linear }

local:                        # local training on each client, per round
  epochs: 3
  batch_size: 16
  learning_rate: 0.2
# local: { steps: 20, batch_size: 16, learning_rate: 0.2,
#          learning_rate_decay: 0.98, momentum: 0.9 }
# local: { epochs: 3, batch_size: 16, learning_rate: 0.002,
#          optimizer: { kind: adamw } }

# `starling algorithms` lists them. `starling algorithms fedau` explains one.
algorithm:
  name: fedavg
# algorithm: { name: fedprox, mu: 0.1 }
# algorithm: { name: scaffold }
# algorithm: { name: fedau }

participation:
  kind: uniform               # samples ten clients at random in every round
  count: 10
# participation: { kind: full }
# participation: { kind: bernoulli, probability: 0.3 }

# Compress uploads to the largest 10 % of the values. Error feedback adds the
# rest to the next update.
# compression: { up: { kind: top_k, fraction: 0.1, error_feedback: true } }

# Simulate how long training takes on other devices and networks.
# devices: { kind: log-normal, per_sample: 5ms }
# network: { kind: constant, down: 8Mbit, up: 1Mbit, latency: 10ms }

# Add columns to metrics.csv, and stop early at a target accuracy.
# evaluation: { metrics: [f1], stop_at_accuracy: 0.95 }

# In decentralised training, nodes exchange models with their neighbours. Use
# these three lines together.
# algorithm: { name: dfedavg }
# participation: { kind: full }
# topology: { kind: ring }
