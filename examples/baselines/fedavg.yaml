# time: about 2 s
# FedAvg, the baseline for examples/fedspeed.yaml. Like FedSpeed, it weights all clients equally.
name: fedavg
seed: 1
rounds: 100
data: { source: digits, clients: 20, partition: { kind: dirichlet, alpha: 0.1 } }
model: { kind: mlp, hidden: [64] }
local: { epochs: 3, batch_size: 16, learning_rate: 0.1 }
algorithm: { name: fedavg }
participation: { kind: uniform, count: 10 }
