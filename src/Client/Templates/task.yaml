# Run it with: starling run NAME.py NAME.yaml
rounds: 10
data:
  source: TITLE
  clients: 8
  partition: { kind: dirichlet, alpha: 0.5 }
model: { kind: TITLE, width: 32 }
local:
  epochs: 1             # one pass over the loader in fit has this many epochs
  batch_size: 16
  learning_rate: 0.05   # step.rate in fit
algorithm: { name: fedavg }
