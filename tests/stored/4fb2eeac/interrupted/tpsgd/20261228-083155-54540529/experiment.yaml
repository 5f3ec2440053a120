name: tpsgd
seed: 5
rounds: 50
device: cpu
parallelism: 1
data:
  source: digits
  test_fraction: 0.2
  train_samples: 300
  clients: 6
  partition:
    kind: dirichlet
    alpha: 0.5
    min_samples: 12
  external_clients: 0
  sha256: "777e8ba69a88a877660e0a830007b38531eb3db1b981c56bccf86c5e1f9f9530"
model:
  kind: mlp
  hidden: [8]
  targets: l2
  bias: true
  loss: cross_entropy
  init: kaiming_uniform
local:
  steps: 3
  batch_size: 8
  learning_rate: 0.05
  learning_rate_decay: 1
  momentum: 0
  weight_decay: 0
  clip_norm: null
algorithm:
  name: fedavg
  weighting: samples
  server_learning_rate: 1
compression:
  up:
    kind: none
    error_feedback: false
  down:
    kind: none
    error_feedback: false
participation:
  kind: full
federation:
  min_clients: 1
  round_deadline_seconds: 600
  max_update_norm: null
evaluation:
  every: 10
  split: test
  objective: uniform
  clients: 10000
  stop_at_accuracy: null
output:
  directory: "../.."
  trajectory: false
  checkpoint_seconds: 0
