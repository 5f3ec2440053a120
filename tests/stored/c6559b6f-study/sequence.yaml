rounds: 4
data: { source: digits, clients: 10, train_samples: 200, partition: { kind: pathological }, groups: { count: 2, by: rotation } }
model: { kind: mlp, hidden: [8] }
local: { steps: 2, batch_size: 16, learning_rate: 0.3 }
algorithm: { name: dfedavg }
topology: { kind: sequence, path: contacts.csv }
