# time: about 1 s
# Concept drift: all images are upright for ten rounds, and then three of the four groups rotate theirs.
name: drift
rounds: 30
data: { source: digits, clients: 24, groups: { count: 4, by: rotation, from_round: 11 } }
model: { kind: linear }
local: { steps: 10, batch_size: full, learning_rate: 0.5 }
algorithm: { name: ifca, clusters: 8 }
evaluation: { personalised: true }
