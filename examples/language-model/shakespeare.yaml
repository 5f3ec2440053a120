# time: about 170 s
# One client trains a GPT with 809,856 parameters, using the settings of nanoGPT's CPU example.
# See examples/language-model/README.md. To run it:
#   ./starling data fetch shakespeare
#   ./starling run examples/language-model/shakespeare.yaml
name: shakespeare
seed: 1
rounds: 20
data: { source: text, path: shakespeare, context: 64, stride: 1, clients: 1, loss_samples: 500 }
model: { kind: gpt, layers: 4, heads: 4, width: 128 }
local:
  steps: 100
  batch_size: 12
  learning_rate: 0.001
  clip_norm: 1
  optimizer: { kind: adamw, beta2: 0.99, weight_decay: 0.1, keep_state: true }
  schedule: { kind: cosine, clock: step, warmup: 100, minimum: 0.0001 }
algorithm: { name: fedavg }
evaluation: { every: 5, metrics: [perplexity] }
