# time: about 3 s
# DFedSAM (Shi et al., ICML 2023) is decentralised. Sixteen nodes on a ring train with sharpness-aware minimisation (SAM) and
# average with their two neighbours. Several gossip steps per round (DFedSAM-MGS) improve their consensus.
#   ./starling plan examples/dfedsam.yaml      shows the traffic per round and how fast the ring mixes
#   ./starling run examples/dfedsam.yaml
name: dfedsam
seed: 1
rounds: 100

data:
  source: digits
  clients: 16                 # number of nodes
  partition: { kind: dirichlet, alpha: 0.3 }

model: { kind: mlp, hidden: [64] }

local:
  steps: 5
  batch_size: 16
  learning_rate: 0.1

algorithm:
  name: dfedsam
  rho: 0.01                   # radius of the SAM perturbation
  gossip_steps: 4

topology:
  kind: ring

evaluation:
  every: 10                   # evaluates the nodes' mean model; consensus_distance measures their distance from it
