rounds: 60
data: { source: digits, clients: 10, partition: { kind: dirichlet-per-client, alpha: 0.3 } }
model: { kind: mlp, hidden: [32] }
local: { steps: 4, batch_size: 16, learning_rate: 0.1 }
tune: { local.learning_rate: [0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10] }
arms:
  fedavg:
    algorithm: { name: fedavg }
  fedspeed:
    algorithm: { name: fedspeed }
  dfedsam:
    algorithm: { name: dfedsam }
    topology: { kind: exponential }
  onebit-adam:
    algorithm: { name: onebit_adam, warmup_rounds: 15 }
    local: { steps: 1, batch_size: 64, learning_rate: 0.001 }
    tune: { local.learning_rate: [0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3] }
  econtrol:
    algorithm: { name: econtrol }
    local: { steps: 1, batch_size: 64, learning_rate: 0.1 }
    compression: { up: { kind: top_k, fraction: 0.1 } }
  # FedAU equals FedAvg while every client takes part, so these two lack about half of them.
  fedavg-partial:
    algorithm: { name: fedavg }
    participation: { kind: bernoulli, min: 0.2, mean: 0.5, label_alpha: 1 }
  fedau:
    algorithm: { name: fedau }
    participation: { kind: bernoulli, min: 0.2, mean: 0.5, label_alpha: 1 }
