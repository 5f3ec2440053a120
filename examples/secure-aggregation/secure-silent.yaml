# time: about 1 s
# Secure aggregation in which clients drop out, and the server waits for them until a timeout.
# See examples/secure-aggregation/README.md. To run the comparison:
#   ./starling run examples/secure-aggregation/*.yaml --out runs/secure-aggregation
#   ./starling compare runs/secure-aggregation/*/*
name: secure-silent
seed: 1
rounds: 30
data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [64] }
local: { epochs: 3, batch_size: 16, learning_rate: 0.2 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 10 }
devices: { kind: constant, per_sample: 1ms }
network: { kind: constant, up: 1Mbit, down: 10Mbit, latency: 20ms }
secure_aggregation: { drop_out: 0.05, phase_seconds: 1 }
