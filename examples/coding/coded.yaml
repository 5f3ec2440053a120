# time: about 2 s
# Gradient coding: each client computes 3/8 of the gradient, and any six of the eight replies recover all of it.
# See examples/coding/README.md. To run the comparison:
#   ./starling run examples/coding/*.yaml --out runs/coding
#   ./starling compare runs/coding/*/*
name: coded
seed: 1
rounds: 2000
data: { source: digits, clients: 8, partition: { kind: pool, samples: 1438 } }
model: { kind: linear }
local: { steps: 1, batch_size: full, learning_rate: 0.5 }
algorithm: { name: gradient_coding, code: cyclic, tolerated: 2 }
devices: { kind: durations, seconds: [0.4, 0.4, 0.4, 0.4, 0.4, 0.4, 4, 4] }
schedule: { kind: rounds, tolerate: { slowness: 1, at_most: 2 } }
evaluation: { every: 5, stop_at_seconds: 200s }
