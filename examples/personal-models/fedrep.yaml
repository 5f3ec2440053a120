# time: about 3 s
name: fedrep
rounds: 600
data: { source: synthetic, clients: 100, synthetic: { kind: fedprox, alpha: 0.5, beta: 0.5 } }
model: { kind: mlp, hidden: [20], parts: { personal: 1, personal_steps: 20 } }
local: { steps: 20, batch_size: 20, learning_rate: 0.02 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 10 }
evaluation: { every: 100, personalised: true, client_test_fraction: 0.25 }
