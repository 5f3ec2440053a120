# time: about 1 s
# The baseline: one model for four groups of clients, whose images are rotated by 0, 90, 180 and 270 degrees.
name: fedavg
rounds: 30
data: { source: digits, clients: 24, groups: { count: 4, by: rotation } }
model: { kind: linear }
local: { steps: 10, batch_size: full, learning_rate: 0.5 }
algorithm: { name: fedavg, weighting: uniform }
evaluation: { personalised: true }
