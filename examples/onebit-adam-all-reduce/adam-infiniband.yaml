# time: about 2 s
# Adam with all-reduce over InfiniBand.
# See examples/onebit-adam-all-reduce/README.md. To run the comparison:
#   ./starling run examples/onebit-adam-all-reduce/*.yaml --out runs/onebit-adam-all-reduce
#   ./starling compare runs/onebit-adam-all-reduce/*/*
name: adam-infiniband
seed: 1
rounds: 400
data: { source: digits, clients: 8, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [256] }
local: { steps: 1, batch_size: full, learning_rate: 0.002 }
algorithm: { name: adam, epsilon: 1.0e-3 }
devices: { kind: constant, per_sample: 5us }
network: { kind: constant, up: 100Gbit, down: 100Gbit, latency: 2us, all_reduce: ring }
evaluation: { every: 10 }
