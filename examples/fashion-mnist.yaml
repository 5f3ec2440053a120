# time: about 20 s
# FedAvg on Fashion-MNIST, with 100 non-IID clients of which ten participate in each round.
# The dataset (30 MB) is downloaded on first use. On Debian, you can install the package dataset-fashion-mnist instead.
#   ./starling run examples/fashion-mnist.yaml
# To try other settings, override any key:
#   ./starling run examples/fashion-mnist.yaml --set algorithm.name=scaffold --set name=fashion-mnist-scaffold
name: fashion-mnist
seed: 1
rounds: 80

data:
  source: fashion-mnist       # 60,000 training and 10,000 test images of 28x28 pixels
  clients: 100
  partition:
    kind: dirichlet
    alpha: 0.5

model:
  kind: mlp
  hidden: [200]

local:
  epochs: 1
  batch_size: 32
  learning_rate: 0.1
  learning_rate_decay: 0.99   # multiplies the learning rate after every round

algorithm:
  name: fedavg

participation:
  kind: uniform
  count: 10

evaluation:
  every: 5                    # evaluates the test set and all clients' losses every five rounds
