# time: about 2 s
# Adam over Gigabit Ethernet.
# See examples/onebit-adam-networks/README.md. To run the comparison:
#   ./starling run examples/onebit-adam-networks/*.yaml --out runs/onebit-adam-networks
#   ./starling compare runs/onebit-adam-networks/*/*
name: adam-ethernet
seed: 1
rounds: 400
data: { source: digits, clients: 8, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [256] }
local: { steps: 1, batch_size: full, learning_rate: 0.002 }
algorithm: { name: adam, epsilon: 1.0e-3 }
devices: { kind: constant, per_sample: 5us }
network: { kind: constant, up: 1Gbit, down: 1Gbit, latency: 50us, server: { up: 1Gbit, down: 1Gbit } }
evaluation: { every: 10 }
