# time: about 3 s
# 1-bit Adam: quantization to one bit per parameter, after a warm-up of 60 rounds of Adam.
# See examples/onebit-adam-bytes/README.md. To run the comparison:
#   ./starling run examples/onebit-adam-bytes/*.yaml --out runs/onebit-adam-bytes
#   ./starling compare runs/onebit-adam-bytes/*/*
name: onebit-adam
seed: 1
rounds: 400
data: { source: digits, clients: 8, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: linear }
local: { steps: 1, batch_size: full, learning_rate: 0.01 }
algorithm: { name: onebit_adam, epsilon: 1.0e-3, warmup_rounds: 60, frozen_mask: zero_inputs }
evaluation: { every: 10 }
