# time: about 1 s
# Each client holds an eighth of the data, and rounds wait for the stragglers.
# See examples/coding/README.md. To run the comparison:
#   ./starling run examples/coding/*.yaml --out runs/coding
#   ./starling compare runs/coding/*/*
name: waits
seed: 1
rounds: 2000
data: { source: digits, clients: 8, partition: { kind: shards, per_client: 1 } }
model: { kind: linear }
local: { steps: 1, batch_size: full, learning_rate: 0.5 }
algorithm: { name: dsgd }
devices: { kind: durations, seconds: [0.2, 0.2, 0.2, 0.2, 0.2, 0.2, 2, 2] }
evaluation: { every: 5, stop_at_seconds: 200s }
