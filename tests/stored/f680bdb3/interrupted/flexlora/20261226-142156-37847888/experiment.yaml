name: flexlora
seed: 5
rounds: 60
device: cpu
parallelism: 1
data:
  source: digits
  test_fraction: 0.2
  clients: 6
  partition:
    kind: dirichlet
    alpha: 0.5
    min_samples: 1
  external_clients: 0
  sha256: f9ac26ae84d60a4150930992c3fa6d67ec378c1a724c99299520f8af5fa05601
model:
  kind: mlp
  hidden: [8]
  bias: true
  loss: cross_entropy
  init: kaiming_uniform
  parts:
    adapters:
      rank: 2
      scale: 1
      on: "*"
local:
  steps: 3
  batch_size: 8
  learning_rate: 0.05
  learning_rate_decay: 1
  momentum: 0
  weight_decay: 0
  clip_norm: null
algorithm:
  name: flexlora
  weighting: uniform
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
