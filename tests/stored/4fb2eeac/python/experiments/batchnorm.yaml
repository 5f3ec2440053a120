name: batchnorm
seed: 5
rounds: 50
data: { source: digits, clients: 6, train_samples: 300, partition: { kind: dirichlet, alpha: 0.5, min_samples: 12 } }
model: { kind: Normed, parts: { personal: "bn2*" } }
local: { steps: 3, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: fedspeed }
evaluation: { every: 10, personalised: true, client_test_fraction: 0.2 }
parallelism: 1
output: { checkpoint_seconds: 0 }
participation: { kind: uniform, count: 4 }
