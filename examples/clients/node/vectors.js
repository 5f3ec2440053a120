// Arithmetic on Float32Arrays. No function changes its arguments, so client states can share vectors.
"use strict";

const zeros = length => new Float32Array(length);
const scale = (a, factor) => a.map(value => factor * value);
const subtract = (a, b) => a.map((value, i) => value - b[i]);
const norm = a => Math.sqrt(a.reduce((sum, value) => sum + value * value, 0));

/** Returns a + factor·b. */
const add = (a, b, factor = 1) => a.map((value, i) => value + factor * b[i]);

/** Returns (1 − weight)·a + weight·b. */
const interpolate = (a, b, weight) => add(scale(a, 1 - weight), b, weight);

function encodeVector(vector) {
  const bytes = Buffer.alloc(4 * vector.length);
  vector.forEach((value, i) => bytes.writeFloatLE(value, 4 * i));
  return bytes;
}

function decodeVector(bytes) {
  return zeros(bytes.length / 4).map((_, i) => bytes.readFloatLE(4 * i));
}

module.exports = { zeros, scale, subtract, norm, add, interpolate, encodeVector, decodeVector };
