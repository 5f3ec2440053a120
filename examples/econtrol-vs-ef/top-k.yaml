# time: about 3 s
# Top-1 sparsification of twenty coordinates, without error feedback.
# See examples/econtrol-vs-ef/README.md. To run the comparison:
#   ./starling run examples/econtrol-vs-ef/*.yaml --out runs/econtrol-vs-ef
#   ./starling compare runs/econtrol-vs-ef/*/*
name: top-k
seed: 1
rounds: 2000
data: { source: synthetic, synthetic: { kind: least-squares, features: 20, samples: 800, heterogeneity: 0.5 }, clients: 8 }
model: { kind: linear, bias: false, loss: half_squared_error, init: zeros }
local: { steps: 1, batch_size: full, learning_rate: 0.15 }
algorithm: { name: dsgd }
compression: { up: { kind: top_k, k: 1 } }
evaluation: { every: 50 }
