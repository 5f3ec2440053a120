// Compressors return a packet: the `bytes` to send, and the `value` that the receiver decodes from them.
"use strict";

const { zeros, norm, encodeVector } = require("./vectors");

function packDense(vector) {
  return { bytes: encodeVector(vector), value: vector };
}

function roundHalfToEven(number) {
  return number % 1 === 0.5 ? 2 * Math.round(number / 2) : Math.round(number);
}

function packTopK(vector, options) {
  const k = options.k ?? Math.max(1, roundHalfToEven(options.fraction * vector.length));
  const byMagnitude = [...vector.keys()].sort((i, j) => Math.abs(vector[j]) - Math.abs(vector[i]) || i - j);
  const kept = byMagnitude.slice(0, k).sort((i, j) => i - j);
  const bytes = Buffer.alloc(8 * k);
  const value = zeros(vector.length);
  kept.forEach((index, entry) => {
    bytes.writeInt32LE(index, 8 * entry);
    bytes.writeFloatLE(vector[index], 8 * entry + 4);
    value[index] = vector[index];
  });
  return { bytes, value };
}

function packSigns(vector, options) {
  const magnitude = options.scale === "l2"
    ? norm(vector) / Math.sqrt(vector.length)
    : vector.reduce((sum, value) => sum + Math.abs(value), 0) / vector.length;
  const bytes = Buffer.alloc(4 + Math.ceil(vector.length / 8));
  bytes.writeFloatLE(magnitude);
  vector.forEach((value, i) => {
    if (value >= 0)
      bytes[4 + Math.floor(i / 8)] |= 0x80 >> (i % 8);
  });
  return { bytes, value: decodeSigns(bytes, vector.length) };
}

function decodeSigns(bytes, length) {
  const magnitude = bytes.readFloatLE(0);
  return zeros(length).map((_, i) => {
    const isPositive = bytes[4 + Math.floor(i / 8)] & (0x80 >> (i % 8));
    return isPositive ? magnitude : -magnitude;
  });
}

/** The server reads any packet of 4d bytes as a dense vector, so a compressed packet must not have that length. */
function avoidDenseLength(packet) {
  return packet.bytes.length === 4 * packet.value.length ? packDense(packet.value) : packet;
}

const COMPRESSORS = { none: packDense, top_k: packTopK, sign: packSigns };

/** Compresses a vector as the section `compression.up` specifies. */
function compress(vector, options) {
  return avoidDenseLength(COMPRESSORS[options.kind](vector, options));
}

module.exports = { COMPRESSORS, compress, packSigns, decodeSigns, avoidDenseLength };
