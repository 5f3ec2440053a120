# time: about 3 s
# DFedSAM with sixteen nodes on a complete graph.
# See examples/dfedsam-topologies/README.md. To run the comparison:
#   ./starling run examples/dfedsam-topologies/*.yaml --out runs/dfedsam-topologies
#   ./starling compare runs/dfedsam-topologies/*/*
# A larger spectral gap keeps the nodes closer to their average, but costs more bytes. To print the gap:
#   ./starling topology complete --nodes 16
name: complete
seed: 1
rounds: 100
data: { source: digits, clients: 16, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [64] }
local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
algorithm: { name: dfedsam, rho: 0.01 }
topology: { kind: complete }
evaluation: { every: 5 }
