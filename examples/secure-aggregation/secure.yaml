# time: about 1 s
# Secure aggregation with the default settings: the server sees only the sum of the updates.
# See examples/secure-aggregation/README.md. To run the comparison:
#   ./starling run examples/secure-aggregation/*.yaml --out runs/secure-aggregation
#   ./starling compare runs/secure-aggregation/*/*
name: secure
seed: 1
rounds: 30
data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [64] }
local: { epochs: 3, batch_size: 16, learning_rate: 0.2 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 10 }
devices: { kind: constant, per_sample: 1ms }
network: { kind: constant, up: 1Mbit, down: 10Mbit, latency: 20ms }
secure_aggregation: {}
