rounds: 10
data: { source: unet, clients: 4 }
model: { kind: unet }
local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
algorithm: { name: fedspeed }
