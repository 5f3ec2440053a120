# time: about 3 s
# Baseline: Adam without compression.
# See examples/onebit-adam-bytes/README.md. To run the comparison:
#   ./starling run examples/onebit-adam-bytes/*.yaml --out runs/onebit-adam-bytes
#   ./starling compare runs/onebit-adam-bytes/*/*
name: adam
seed: 1
rounds: 400
data: { source: digits, clients: 8, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: linear }
local: { steps: 1, batch_size: full, learning_rate: 0.01 }
algorithm: { name: adam, epsilon: 1.0e-3 }
evaluation: { every: 10 }
