# time: about 3 s
# AD-PSGD: asynchronous decentralised training, in which nodes never wait.
# See examples/asynchronous-gossip/README.md. To run the comparison:
#   ./starling run examples/asynchronous-gossip/{waiting,not-waiting}.yaml --seeds 5 --out runs/asynchronous-gossip
name: not-waiting
seed: 1
rounds: 1000
data: { source: digits, clients: 16, partition: { kind: dirichlet, alpha: 1 } }
model: { kind: linear }
local: { steps: 1, batch_size: 16, learning_rate: 0.1 }
algorithm: { name: ad_psgd }
topology: { kind: torus }
devices: { kind: constant, per_sample: 1ms, jitter: 1.5 }
evaluation: { every: 2, stop_at_seconds: 10s }
