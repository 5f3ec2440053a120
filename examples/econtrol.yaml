# time: about 3 s
# EControl: each of ten clients holds a single class and sends only 2 % of the coordinates of its message. A controlled fraction
# eta of the compression error is fed back, so training converges to the optimum despite the non-IID data.
#   ./starling run examples/econtrol.yaml
# examples/econtrol-vs-ef compares it with EF, EF21 and no error feedback.
name: econtrol
seed: 1
rounds: 600

data:
  source: digits              # 1,797 images of 8x8 pixels, included with Starling
  clients: 10
  partition: { kind: shards, per_client: 1 }

model: { kind: linear }

local:
  steps: 1                    # one gradient per round
  batch_size: full
  learning_rate: 1

algorithm:
  name: econtrol              # eta defaults to min(0.1, k/d)
  start: gradient             # the first message is an uncompressed gradient

compression:
  up: { kind: top_k, fraction: 0.02 }

evaluation: { every: 10 }
