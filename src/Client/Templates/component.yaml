# starling run NAME.py NAME.yaml
seed: 1
rounds: 30
data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 0.3 } }
model: { kind: mlp, hidden: [64] }
local: { epochs: 3, batch_size: 16, learning_rate: 0.2 }
