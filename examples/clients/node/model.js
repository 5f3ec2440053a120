"use strict";

/** The `linear` model with cross-entropy loss. Its parameters x are the weights (classes, features), and then the biases (classes). */
class SoftmaxRegression {
  constructor({ features, classes }) {
    this.features = features;
    this.classes = classes;
    this.biasOffset = classes * features;
    this.parameterCount = this.biasOffset + classes;
  }

  /** Returns the gradient of the mean loss of the samples. */
  computeGradient(x, samples) {
    const gradient = new Float64Array(x.length);
    for (const { inputs, label } of samples) {
      this.#predictLogProbabilities(x, inputs).forEach((logProbability, c) => {
        const target = c === label ? 1 : 0;
        const error = (Math.exp(logProbability) - target) / samples.length;
        gradient[this.biasOffset + c] += error;
        for (let j = 0; j < this.features; j++)
          gradient[c * this.features + j] += error * inputs[j];
      });
    }

    return Float32Array.from(gradient);
  }

  /** Returns the mean loss and the accuracy on the samples. */
  computeMetrics(x, samples) {
    let loss = 0;
    let correct = 0;
    for (const { inputs, label } of samples) {
      const logProbabilities = this.#predictLogProbabilities(x, inputs);
      loss -= logProbabilities[label];
      if (logProbabilities.indexOf(Math.max(...logProbabilities)) === label)
        correct++;
    }

    return { loss: loss / samples.length, accuracy: correct / samples.length };
  }

  #predictLogProbabilities(x, inputs) {
    const logits = [];
    for (let c = 0; c < this.classes; c++)
      logits.push(inputs.reduce((sum, input, j) => sum + input * x[c * this.features + j], x[this.biasOffset + c]));
    const max = Math.max(...logits);
    const logSum = max + Math.log(logits.reduce((sum, logit) => sum + Math.exp(logit - max), 0));
    return logits.map(logit => logit - logSum);
  }
}

module.exports = { SoftmaxRegression };
