# time: about 2 s
# On average, half of the participants complete only 1 to 9 of their 10 epochs.
seed: 1
rounds: 40
data: { source: synthetic, synthetic: { kind: fedprox, alpha: 1, beta: 1 }, clients: 30, test_fraction: 0.1 }
model: { kind: linear }
participation: { kind: uniform, count: 10 }
local: { epochs: 10, batch_size: 10, drop_last: true, learning_rate: 0.01, partial_work: { probability: 0.5 } }
algorithm: { name: fedprox, mu: 1, weighting: samples }
