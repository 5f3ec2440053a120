name: zero
seed: 5
rounds: 50
data: { source: digits, clients: 6, train_samples: 300, partition: { kind: dirichlet, alpha: 0.5, min_samples: 12 } }
model: { kind: mlp, hidden: [8] }
local: { steps: 2, batch_size: 8, learning_rate: 0.01 }
algorithm: { name: zero, node_size: 3, partition: secondary, weight_bits: 8, gradient_bits: 4, optimizer: { kind: adam } }
evaluation: { every: 10 }
parallelism: 1
output: { checkpoint_seconds: 0 }
devices: { kind: log-normal, per_sample: 1ms }
network: { kind: constant, up: 2Mbit, down: 5Mbit, sites: [{ clients: 3, up: 1Mbit, down: 1Mbit }, { clients: 3, up: 2Mbit, down: 2Mbit }] }
