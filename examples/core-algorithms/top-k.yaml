# time: about 2 s
# EControl's study: each upload has one of 20 coordinates. See docs/guides/core-algorithms.md.
name: top-k
seed: 1
rounds: 1000
data: { source: synthetic, synthetic: { kind: least-squares, features: 20, samples: 400, heterogeneity: 0.5 }, clients: 8 }
model: { kind: linear, bias: false, loss: half_squared_error, init: zeros }
local: { steps: 1, batch_size: full, learning_rate: 0.15 }
evaluation: { every: 50, metrics: [gradient_norm] }
compression: { up: { kind: top_k, k: 1 } }
algorithm: { name: econtrol }
