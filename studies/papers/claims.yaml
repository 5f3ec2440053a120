# The claims that collect.py judges. README.md explains the keys.

- study: econtrol-stability
  title: EControl, Figure 6
  table: published
  seeds: [101]
  deterministic: true
  claims:
    - text: "η = 1/3, zero start: the squared distance is within 2 %."
      published: "0.0120"
      quantity: { arm: zero-third, column: final_test_loss, factor: 6, scale: plain }
      region: [0.01176, 0.01224]
    - text: "η = 1/3, gradient start: the squared distance is within 2 %."
      published: "0.0120"
      quantity: { arm: gradient-third, column: final_test_loss, factor: 6, scale: plain }
      region: [0.01176, 0.01224]
    - text: "η = 1, gradient start: the squared distance is within 2 %."
      published: "0.0120"
      quantity: { arm: gradient-one, column: final_test_loss, factor: 6, scale: plain }
      region: [0.01176, 0.01224]
    - text: "η = 1, zero start: the run diverges."
      published: "diverges"
      quantity: { arm: zero-one, column: final_test_loss, factor: 6, scale: plain }
      region: diverged

- study: econtrol-least-squares
  title: EControl, Figure 3
  target: { column: test_loss, region: [0, 0.00001] }
  table: published
  seeds: [101, 102, 103]
  claims:
    - text: "ζ = 0: EControl's steps to 10⁻⁵ are within 15 %."
      published: "8,200"
      quantity: { arm: econtrol, cell: "0", column: rounds_to_target, scale: log }
      region: [6970, 9430]
    - text: "ζ = 0: SGD's steps to 10⁻⁵ are within 15 %."
      published: "8,000"
      quantity: { arm: sgd, cell: "0", column: rounds_to_target, scale: log }
      region: [6800, 9200]
    - text: "ζ = 0: at the same rate, error feedback ends above 10⁻⁵."
      published: "38,000 steps to 10⁻⁵"
      quantity: { arm: ef, cell: "0", column: final_test_loss, scale: log }
      region: [0.00001, .inf]
    - text: "ζ = 10: EControl's steps to 10⁻⁵ are within 15 %."
      published: "8,200"
      quantity: { arm: econtrol, cell: "10", column: rounds_to_target, scale: log }
      region: [6970, 9430]
    - text: "ζ = 10: SGD's steps to 10⁻⁵ are within 15 %."
      published: "8,000"
      quantity: { arm: sgd, cell: "10", column: rounds_to_target, scale: log }
      region: [6800, 9200]
    - text: "ζ = 10: at the same rate, error feedback ends above 10⁻⁵."
      published: "38,000 steps to 10⁻⁵"
      quantity: { arm: ef, cell: "10", column: final_test_loss, scale: log }
      region: [0.00001, .inf]
    - text: "ζ = 100: EControl's steps to 10⁻⁵ are within 15 %."
      published: "8,500"
      quantity: { arm: econtrol, cell: "100", column: rounds_to_target, scale: log }
      region: [7225, 9775]
    - text: "ζ = 100: SGD's steps to 10⁻⁵ are within 15 %."
      published: "8,400"
      quantity: { arm: sgd, cell: "100", column: rounds_to_target, scale: log }
      region: [7140, 9660]
    - text: "ζ = 100: at the same rate, error feedback ends above 10⁻⁵."
      published: "80,000 steps to 10⁻⁵"
      quantity: { arm: ef, cell: "100", column: final_test_loss, scale: log }
      region: [0.00001, .inf]

- study: econtrol-mnist
  title: EControl, Figure 4
  table: published
  seeds: [101, 102, 103, 104, 105]
  claims:
    - text: EControl's accuracy is within 1 point.
      published: "91.7"
      quantity: { arm: econtrol, column: last_quarter_test_accuracy }
      region: [90.7, 92.7]
    - text: EF21's accuracy is within 1 point.
      published: "91.6"
      quantity: { arm: ef21, column: last_quarter_test_accuracy }
      region: [90.6, 92.6]
    - text: EF21-SGDM's accuracy is within 1 point.
      published: "91.2"
      quantity: { arm: ef21-sgdm, column: last_quarter_test_accuracy }
      region: [90.2, 92.2]
    - text: EControl's training loss is below EF21's.
      published: "−0.010"
      quantity: { arm: econtrol, versus: ef21, scale: plain }
      region: [-.inf, 0]
    - text: EControl's training loss is below EF21-SGDM's.
      published: "−0.036"
      quantity: { arm: econtrol, versus: ef21-sgdm, scale: plain }
      region: [-.inf, 0]

- study: fedavg-replication
  title: FedAvg, a published replication
  target: { column: test_accuracy, region: [0.97, 1] }
  table: published
  seeds: [101, 102, 103, 104, 105]
  claims:
    - text: "IID: the rounds to 97 % are within a factor of 1.5."
      published: "46"
      quantity: { arm: replication-iid, column: rounds_to_target, scale: log }
      region: [30.667, 69]
    - text: "Shards: the rounds to 97 % are within a factor of 1.5."
      published: "199"
      quantity: { arm: replication-shards, column: rounds_to_target, scale: log }
      region: [132.667, 298.5]

- study: fedavg-cnn
  title: FedAvg, Table 2
  target: { column: test_accuracy, region: [0.99, 1] }
  table: published
  seeds: [101, 102, 103, 104, 105]
  claims:
    - text: The CNN's rounds to 99 % are within a factor of 2.
      published: "34"
      quantity: { arm: cnn-batch-10, column: rounds_to_target, scale: log }
      region: [17, 68]

- study: fedavg
  title: FedAvg against FedSGD
  table: published
  seeds: [1, 2, 3]
  reanalysis: true
  claims:
    - text: With IID data, FedSGD needs at least 8 times FedAvg's rounds.
      published: "16.9"
      quantity: { arm: fedsgd-iid, versus: fedavg-iid, column: final_round, scale: log }
      region: [8, .inf]

- study: fedau-sine
  title: FedAU, a published baseline
  target: { column: test_accuracy, region: [0.45, 1] }
  table: published
  seeds: [101, 102, 103]
  claims:
    - text: FedAU's rounds to 45 % are within a factor of 1.5.
      published: "100"
      quantity: { arm: fedau, column: rounds_to_target, scale: log }
      region: [66.667, 150]
    - text: "FedAvg over the participants: the rounds to 45 % are within a factor of 1.5."
      published: "120"
      quantity: { arm: participants, column: rounds_to_target, scale: log }
      region: [80, 180]
    - text: After 180 rounds, FedAvg over all clients is at least 3 points behind FedAU.
      published: "45 % only in round 520"
      quantity: { arm: all-clients, versus: fedau, column: final_test_accuracy }
      region: [-.inf, -3]

- study: fedau-lenet
  title: FedAU, equal client sizes
  table: scaled-down
  seeds: [101, 102, 103, 104, 105, 106, 107, 108, 109, 110]
  claims:
    - text: FedAU is ahead of averaging over the participants.
      quantity: { arm: fedau, versus: fedavg }
      region: [0, .inf]
    - text: FedAU is at least 1 point ahead.
      quantity: { arm: fedau, versus: fedavg }
      region: [1, .inf]

- study: fedau
  title: FedAU, very unequal client sizes
  table: scaled-down
  seeds: [1, 2, 3]
  reanalysis: true
  claims:
    - text: FedAU is at least 1 point ahead.
      quantity: { arm: fedau, versus: fedavg }
      region: [1, .inf]

- study: fedspeed-long
  title: FedSpeed, 1,000 rounds
  table: scaled-down
  seeds: [101, 102, 103, 104]
  claims:
    - text: FedSpeed is ahead of FedAvg.
      quantity: { arm: fedspeed, versus: fedavg }
      region: [0, .inf]
    - text: FedSpeed is at least 2 points ahead.
      quantity: { arm: fedspeed, versus: fedavg }
      region: [2, .inf]

- study: fedspeed
  title: FedSpeed, 120 rounds
  table: scaled-down
  seeds: [1, 2, 3]
  reanalysis: true
  claims:
    - text: FedSpeed is at least 2 points ahead.
      quantity: { arm: fedspeed, versus: fedavg }
      region: [2, .inf]

- study: dfedsam-ring
  title: DFedSAM against DFedAvg
  table: scaled-down
  seeds: [101, 102, 103, 104, 105, 106, 107, 108]
  claims:
    - text: DFedSAM is ahead of DFedAvg.
      quantity: { arm: dfedsam, versus: dfedavg }
      region: [0, .inf]
    - text: DFedSAM is within 1 point of DFedAvg.
      quantity: { arm: dfedsam, versus: dfedavg }
      region: [-1, 1]

- study: dfedsam-topologies
  title: DFedSAM on four topologies
  table: scaled-down
  seeds: [101, 102, 103, 104]
  claims:
    - text: The grid is ahead of the ring.
      quantity: { arm: dfedsam, cell: grid, versus: dfedsam, versus_cell: ring }
      region: [0, .inf]
    - text: The exponential graph is ahead of the grid.
      quantity: { arm: dfedsam, cell: exponential, versus: dfedsam, versus_cell: grid }
      region: [0, .inf]
    - text: The complete graph is ahead of the exponential graph.
      quantity: { arm: dfedsam, cell: complete, versus: dfedsam, versus_cell: exponential }
      region: [0, .inf]

- study: dfedsam
  title: DFedSAM with more gossip steps
  table: scaled-down
  seeds: [1, 2, 3]
  reanalysis: true
  claims:
    - text: Four gossip steps (MGS) are ahead of one.
      quantity: { arm: dfedsam-mgs, versus: dfedsam }
      region: [0, .inf]
    - text: DFedSAM is ahead of DFedAvg.
      quantity: { arm: dfedsam, versus: dfedavg }
      region: [0, .inf]

- study: onebit-adam
  title: 1-bit Adam
  table: scaled-down
  seeds: [1, 2, 3, 4, 5]
  reanalysis: true
  claims:
    - text: With ε = 0.001, 1-bit Adam is within 1 point of Adam.
      quantity: { arm: onebit-adam, versus: adam }
      region: [-1, 1]

- study: econtrol
  title: EControl on LeNet-5
  table: scaled-down
  seeds: [1, 2, 3]
  reanalysis: true
  claims:
    - text: EControl is at most 1 point behind uncompressed SGD.
      quantity: { arm: econtrol, versus: sgd }
      region: [-1, .inf]
    - text: EControl is ahead of EF21.
      quantity: { arm: econtrol, versus: ef21 }
      region: [0, .inf]
