# time: about 3 s
# D-PSGD: every node waits for its neighbours in every round.
# See examples/asynchronous-gossip/README.md. To run the comparison:
#   ./starling run examples/asynchronous-gossip/{waiting,not-waiting}.yaml --seeds 5 --out runs/asynchronous-gossip
name: waiting
seed: 1
rounds: 1000
data: { source: digits, clients: 16, partition: { kind: dirichlet, alpha: 1 } }
model: { kind: linear }
local: { steps: 1, batch_size: 16, learning_rate: 0.1 }
algorithm: { name: dpsgd }
topology: { kind: torus }
devices: { kind: constant, per_sample: 1ms, jitter: 1.5 }
evaluation: { every: 2, stop_at_seconds: 10s }
