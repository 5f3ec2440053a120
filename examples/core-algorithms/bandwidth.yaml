# time: about 2 s
# 1-bit Adam's study: simulated time on a network of limited bandwidth. See docs/guides/core-algorithms.md.
name: bandwidth
seed: 1
rounds: 150
data: { source: digits, clients: 8 }
model: { kind: mlp, hidden: [64] }
local: { steps: 1, batch_size: 16, learning_rate: 0.01 }
devices: { kind: constant, per_sample: 50us }
network: { kind: constant, up: 1Gbit, down: 1Gbit }
evaluation: { every: 2 }
algorithm: { name: onebit_adam, warmup_rounds: 20, frozen_mask: zero_inputs }
