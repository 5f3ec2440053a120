# sweep_baseline.py has the same settings.
name: sweep
parallelism: 1
rounds: 60
data: { source: digits, clients: 20, partition: { kind: dirichlet-per-client, alpha: 0.5 } }
model: { kind: Perceptron }
local: { steps: 4, batch_size: 16, learning_rate: 0.1 }
algorithm: { name: Proximal }
participation: { kind: uniform, count: 10 }
