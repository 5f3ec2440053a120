# time: about 2 s
# FedAvg on handwritten digits: 20 clients with non-IID data train one model together.
#   ./starling run examples/quickstart.yaml
name: quickstart
seed: 1
rounds: 30

data:
  source: digits              # 1,797 images of 8x8 pixels, included with Starling
  clients: 20
  partition:
    kind: dirichlet           # splits each class across the clients in random proportions
    alpha: 0.3                # a smaller alpha gives each client fewer classes

model:
  kind: mlp
  hidden: [64]

local:                        # local training on each client, per round
  epochs: 3
  batch_size: 16
  learning_rate: 0.2

algorithm:
  name: fedavg

participation:
  kind: uniform               # samples ten clients at random in every round
  count: 10
