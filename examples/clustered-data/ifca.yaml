# time: about 1 s
# IFCA: each client trains the one of eight models that has the lowest loss on its rotated images.
name: ifca
rounds: 30
data: { source: digits, clients: 24, groups: { count: 4, by: rotation } }
model: { kind: linear }
local: { steps: 10, batch_size: full, learning_rate: 0.5 }
algorithm: { name: ifca, clusters: 8 }
evaluation: { personalised: true }
