# time: about 1 s
# FedFix: the server aggregates the available updates once per second.
# See examples/asynchrony/README.md. To run the comparison:
#   ./starling run examples/asynchrony/*.yaml --out runs/asynchrony
#   ./starling compare runs/asynchrony/*/*
name: fedfix
seed: 1
rounds: 200
data: { source: digits, clients: 50, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [64] }
local: { steps: 10, batch_size: 16, learning_rate: 0.05 }
algorithm: { name: fedavg, weighting: uniform }
devices: { kind: log-normal, per_sample: 2ms, sigma: 1, jitter: 0.2 }
network: { kind: constant, down: 20Mbit, up: 5Mbit, latency: 20ms }
schedule: { kind: periodic, every: 1s, concurrency: 10, staleness: { kind: polynomial } }
evaluation: { every: 5 }
