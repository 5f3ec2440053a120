# time: about 2 s
# DFedSAM's study: 40 % of the training labels are random. See docs/guides/core-algorithms.md.
name: noisy-labels
seed: 1
rounds: 80
data: { source: npz, path: noise-40.npz, clients: 16, partition: { kind: dirichlet-per-client, alpha: 0.3 } }
model: { kind: mlp, hidden: [32] }
local: { steps: 20, batch_size: 16, learning_rate: 0.2 }
topology: { kind: ring }
evaluation: { every: 10 }
algorithm: { name: dfedsam, rho: 0.2 }
