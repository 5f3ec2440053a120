# econtrol_baseline.py has the same settings.
name: econtrol
parallelism: 1
rounds: 70
data: { source: mnist, clients: 10, partition: { kind: dirichlet-per-client, alpha: 0.5 } }
model: { kind: mlp, hidden: [1024, 200] }
local: { steps: 1, batch_size: 32, learning_rate: 0.05 }
algorithm: { name: econtrol, eta: 0.1 }
compression: { up: { kind: top_k, fraction: 0.1 } }
evaluation: { every: 35 }
