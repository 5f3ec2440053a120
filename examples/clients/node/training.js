"use strict";

const { createHash } = require("node:crypto");
const { zeros, add, scale, norm } = require("./vectors");

/** The local training of one round, as the section `local` specifies. */
class Trainer {
  /** The number of batches drawn so far. */
  steps = 0;

  constructor(model, samples, configuration, round) {
    this.model = model;
    this.samples = samples;
    this.local = configuration.local;
    this.seed = configuration.seed;
    this.round = round;
  }

  getLearningRate(round) {
    return this.local.learning_rate * this.local.learning_rate_decay ** (round - 1);
  }

  /** Runs SGD from `start`. computeDirection(y, batch) returns the clipped gradient with any terms that the algorithm adds. */
  runSgd(start, computeDirection = (y, batch) => this.clipGradient(this.model.computeGradient(y, batch))) {
    let y = start;
    let velocity = zeros(start.length);
    for (const batch of this.#drawBatches()) {
      const direction = add(computeDirection(y, batch), y, this.local.weight_decay);
      velocity = add(direction, velocity, this.local.momentum);
      y = add(y, velocity, -this.getLearningRate(this.round));
    }

    return y;
  }

  /** Returns the clipped gradient on one batch, for algorithms that take a single step per round. */
  computeBatchGradient(x) {
    const [batch] = this.#drawBatches();
    return this.clipGradient(this.model.computeGradient(x, batch));
  }

  /** Returns the gradients of sharpness-aware minimisation: at y, and at the point rho uphill from y. */
  computeSamGradients(y, batch, rho, epsilon) {
    const plain = this.model.computeGradient(y, batch);
    const uphill = add(y, plain, rho / (norm(plain) + epsilon));
    return { plain, perturbed: this.model.computeGradient(uphill, batch) };
  }

  clipGradient(gradient) {
    const limit = this.local.clip_norm ?? Infinity;
    return scale(gradient, Math.min(1, limit / (norm(gradient) + 1e-6)));
  }

  *#drawBatches() {
    const size = this.local.batch_size === "full" ? this.samples.length : this.local.batch_size;
    const batchesPerEpoch = Math.ceil(this.samples.length / size);
    const steps = this.local.steps ?? this.local.epochs * batchesPerEpoch;
    let shuffled = this.samples;
    for (let step = 0; step < steps; step++) {
      const first = size * (step % batchesPerEpoch);
      if (first === 0 && batchesPerEpoch > 1)
        shuffled = this.#shuffleSamples(step);
      this.steps++;
      yield shuffled.slice(first, first + size);
    }
  }

  // A repeated order must get the same reply, so the random numbers depend only on the seed, the round and the step.
  #shuffleSamples(step) {
    const hash = createHash("shake128", { outputLength: 6 * this.samples.length });
    const random = hash.update(`${this.seed} ${this.round} ${step}`).digest();
    const ranked = this.samples.map((sample, i) => ({ sample, rank: random.readUIntLE(6 * i, 6) }));
    return ranked.sort((a, b) => a.rank - b.rank).map(({ sample }) => sample);
  }
}

module.exports = { Trainer };
