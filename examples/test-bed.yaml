# time: about 2 s
# One file for a simulation and for four real devices. See docs/deploy/test-beds.md.
rounds: 10
data:
  source: digits
  clients: 4
  partition: { kind: dirichlet, alpha: 0.5 }
model: { kind: mlp, hidden: [32] }
local: { steps: 10, batch_size: 16, learning_rate: 0.1 }
algorithm: { name: fedavg }
federation: { test_bed: true, min_clients: 2, round_deadline_seconds: 30 }
