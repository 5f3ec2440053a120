name: served-ifca
seed: 5
rounds: 120
data: { source: digits, clients: 6, train_samples: 300, groups: { count: 2, by: rotation } }
model: { kind: mlp, hidden: [8] }
local: { steps: 3, batch_size: 8, learning_rate: 0.05 }
algorithm: { name: ifca, clusters: 2 }
evaluation: { every: 10, personalised: true, client_test_fraction: 0.2 }
parallelism: 1
