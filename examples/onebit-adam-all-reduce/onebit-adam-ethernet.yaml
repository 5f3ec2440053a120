# time: about 2 s
# 1-bit Adam with all-reduce over 100 Mbit Ethernet.
# See examples/onebit-adam-all-reduce/README.md. To run the comparison:
#   ./starling run examples/onebit-adam-all-reduce/*.yaml --out runs/onebit-adam-all-reduce
#   ./starling compare runs/onebit-adam-all-reduce/*/*
name: onebit-adam-ethernet
seed: 1
rounds: 400
data: { source: digits, clients: 8, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [256] }
local: { steps: 1, batch_size: full, learning_rate: 0.002 }
algorithm: { name: onebit_adam, epsilon: 1.0e-3, warmup_rounds: 60, frozen_mask: zero_inputs, server_chunks: workers }
devices: { kind: constant, per_sample: 5us }
network: { kind: constant, up: 100Mbit, down: 100Mbit, latency: 50us, all_reduce: ring }
evaluation: { every: 10 }
