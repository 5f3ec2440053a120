name: gpt
seed: 5
rounds: 40
data: { source: text, path: words.txt, context: 8, clients: 2 }
model: { kind: gpt, layers: 1, heads: 2, width: 8 }
local: { steps: 2, batch_size: 4, learning_rate: 0.003, optimizer: { kind: adamw, keep_state: true } }
algorithm: { name: fedavg }
evaluation: { every: 10 }
parallelism: 1
output: { checkpoint_seconds: 0 }
