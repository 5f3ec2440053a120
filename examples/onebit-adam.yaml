# time: about 4 s
# 1-bit Adam (Tang et al., ICML 2021) starts with a warm-up of ordinary Adam. It then freezes the second moment and sends the
# momentum in both directions with 1-bit quantization (signs and a scale), using error feedback.
#   ./starling run examples/onebit-adam.yaml
name: onebit-adam
seed: 1
rounds: 500

data:
  source: digits
  clients: 8                  # the paper calls them workers
  partition: { kind: iid }

model: { kind: mlp, hidden: [64] }

local:
  steps: 1                    # one step per round
  batch_size: 32
  learning_rate: 0.001

algorithm:
  name: onebit_adam
  warmup_rounds: 75           # 15 % of the rounds
  frozen_mask: zero_inputs    # weights of always-blank pixels have a zero second moment, so sign updates would blow them up

evaluation:
  every: 25
