# fedspeed_baseline.py has the same settings.
name: fedspeed
parallelism: 1
rounds: 12
data: { source: mnist, clients: 100, loss_samples: 4000, partition: { kind: dirichlet-per-client, alpha: 0.5 } }
model: { kind: mlp, hidden: [200, 200] }
local: { epochs: 1, batch_size: 50, learning_rate: 0.1 }
algorithm: { name: fedspeed, lambda: 10, rho: 0.1 }
participation: { kind: uniform, count: 10 }
