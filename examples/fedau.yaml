# time: about 8 s
# FedAU (Wang and Ji, ICLR 2024): clients participate with unknown probabilities that correlate with their labels. FedAvg is then
# biased towards the classes of frequent participants. FedAU weights each update by its client's mean participation interval.
#   ./starling run examples/fedau.yaml
name: fedau
seed: 1
rounds: 1000

data:
  source: digits
  clients: 50
  partition: { kind: dirichlet, alpha: 0.1 }

model: { kind: mlp, hidden: [64] }

local:
  steps: 5
  batch_size: 16
  learning_rate: 0.1

algorithm:
  name: fedau
  interval_cutoff: 50         # longer intervals are clipped to this many rounds; null disables the cut-off

participation:
  kind: bernoulli             # each client participates independently, with a probability that depends on its labels
  min: 0.02                   # minimum participation probability
  mean: 0.1                   # mean participation probability
  label_alpha: 0.1            # for the class weights, which are drawn once; smaller values are more uneven

evaluation:
  every: 20
