# time: about 3 s
# FedSpeed (Sun et al., ICLR 2023): a proximal term keeps clients close to the global model, and a dual variable removes the bias
# of that term. Gradients are computed at a point that is perturbed in the direction of steepest ascent.
#   ./starling run examples/fedspeed.yaml
# To compare with FedAvg, add: --set algorithm='{ name: fedavg }' --set name=fedspeed-not
name: fedspeed
seed: 1
rounds: 100

data:
  source: digits
  clients: 20
  partition: { kind: dirichlet, alpha: 0.1 }

model: { kind: mlp, hidden: [64] }

local:
  epochs: 3
  batch_size: 16
  learning_rate: 0.1

algorithm:
  name: fedspeed
  lambda: 10                  # the proximal term has weight 1/lambda
  rho: 0.05                   # size of the perturbation
  alpha: 1                    # weight of the gradient at the perturbed point

participation: { kind: uniform, count: 10 }
