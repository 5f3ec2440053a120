# time: about 3 s
# Twenty simulated clients and one external client, which joins over the network with its own digit images (samples.csv):
#   starling submit deploy/client/experiment.yaml --server URL
#   starling join --server URL --client-id 20 --data deploy/client/samples.csv --state DIR
name: with-a-client
seed: 1
rounds: 20

data:
  source: digits
  clients: 20
  external_clients: 1
  partition: { kind: dirichlet, alpha: 0.3 }

model: { kind: mlp, hidden: [64] }
local: { epochs: 3, batch_size: 16, learning_rate: 0.2 }
algorithm: { name: fedavg }

federation:
  min_clients: 10
  round_deadline_seconds: 150   # Docker can take up to a minute to restart a client
