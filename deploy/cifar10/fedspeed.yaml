# FedSpeed trains ResNet-18 on all 50,000 training images of CIFAR-10. docs/deploy/compose.md shows how to run it on the Compose cluster.
rounds: 30
data: { source: cifar10, clients: 100, partition: { kind: dirichlet, alpha: 0.6 }, normalise: true }
model: { kind: resnet18-gn, stem: pooled }
local: { epochs: 1, batch_size: 32, learning_rate: 0.01 }
algorithm: { name: fedspeed, rho: 0.01 }
participation: { kind: uniform, count: 10 }
evaluation: { every: 10, clients: 1 }
