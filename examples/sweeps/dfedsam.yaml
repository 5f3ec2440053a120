# time: about 1 s
# DFedSAM as one arm of a sweep over the topology. See docs/guides/studies.md.
name: dfedsam
seed: 1
rounds: 40
data: { source: digits, clients: 16, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [32] }
local: { steps: 5, batch_size: 16, learning_rate: 0.2 }
algorithm: { name: dfedsam, rho: 0.05 }
topology: { kind: ring }
evaluation: { every: 5 }
