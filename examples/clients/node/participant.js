"use strict";

const { ALGORITHMS } = require("./algorithms");
const { parseConfiguration } = require("./configuration");
const { InputError, LostState } = require("./errors");
const { SoftmaxRegression } = require("./model");
const { selectFeatures, hashColumns, prepareSamples } = require("./samples");
const { Trainer } = require("./training");
const { decodeVector } = require("./vectors");

/** This client's data and state in one experiment. It turns orders into replies, and outlives broken connections. */
class Participant {
  #committed = { round: 0, state: {} };
  #pending = null;

  /** `testTable` is null if the site does not evaluate. */
  constructor(welcome, trainingTable, testTable) {
    this.experiment = welcome.experiment;
    this.configuration = parseConfiguration(welcome.configuration);
    const { data } = this.configuration;
    this.model = new SoftmaxRegression(data);
    if (welcome.initial.length !== 4 * this.model.parameterCount)
      throw new InputError(`model: the server has ${welcome.initial.length / 4} parameters, but this client ${this.model.parameterCount}.`);
    if (testTable && !welcome.supports_evaluation)
      throw new InputError("--test-data: the server does not support evaluation at sites; update it, or remove this option.");

    const features = selectFeatures(trainingTable, welcome);
    this.samples = prepareSamples(trainingTable, features, welcome, data);
    this.testSamples = testTable && prepareSamples(testTable, features, welcome, data);
    this.ready = {
      samples: this.samples.length,
      kernel_signature: `node ${process.versions.node}`,
      later_keys: ["data.normalise"],
      evaluates: Boolean(testTable),
      column_hashes: welcome.columns.length === 0 ? hashColumns(features) : null,
    };
  }

  setInitialModel(bytes) {
    this.initial = decodeVector(bytes);
  }

  /**
   * Returns the fields of the Reply, with the bytes of its blob as `upload`.
   * `contents` has the bytes of the order's message, or of each message in its inbox.
   */
  answerOrder(order, contents) {
    if (order.kind === "KIND_EVALUATE")
      return { evaluation: this.#evaluateModel(decodeVector(contents[0])) };

    const { algorithm, compression } = this.configuration;
    const trainer = new Trainer(this.model, this.samples, this.configuration, order.round);
    const context = {
      order,
      trainer,
      broadcast: contents[0],
      inbox: order.inbox.map(({ weight }, i) => ({ weight, message: contents[i] })),
      initial: this.initial,
      options: algorithm,
      compression: compression.up,
    };
    const { upload, state } = ALGORITHMS[algorithm.name](context, this.#selectState(order));
    this.#pending = { round: order.round, state };
    return { upload, steps: trainer.steps };
  }

  #selectState(order) {
    const { algorithm, compression } = this.configuration;
    const isStateless = algorithm.name === "fedavg" && !compression.up.error_feedback;
    if (isStateless)
      return {};

    const continuesRound = order.kind === "KIND_MIX" || order.phase > 0;
    if (continuesRound) {
      if (this.#pending?.round !== order.round)
        throw new LostState(`The state of round ${order.round} was lost when this client restarted.`);
      return this.#pending.state;
    }

    if (order.state_round === 0)
      return {};
    if (order.state_round === this.#pending?.round)
      this.#committed = this.#pending;
    if (order.state_round !== this.#committed.round)
      throw new LostState(`The state of round ${order.state_round} was lost when this client restarted.`);
    return this.#committed.state;
  }

  #evaluateModel(x) {
    const metrics = Object.entries(this.model.computeMetrics(x, this.testSamples));
    return { samples: this.testSamples.length, metrics: metrics.map(([name, value]) => ({ name, value })) };
  }
}

module.exports = { Participant };
