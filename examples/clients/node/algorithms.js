// The client's side of six algorithms, with the symbols of docs/reference/wire-format.md.
//
// Each function takes a context (see Participant) and the client state, which is {} at first. It returns the bytes to upload and the new
// state, and leaves the old state unchanged, because the server may discard the reply.
"use strict";

const { compress, packSigns, decodeSigns, avoidDenseLength } = require("./compression");
const { zeros, add, subtract, scale, interpolate, encodeVector, decodeVector } = require("./vectors");

/** Compresses an update. With error feedback, `residual` is what the compression of earlier updates has left out. */
function packUpdate(update, compression, residual) {
  const wanted = residual ? add(update, residual) : update;
  const packet = compress(wanted, compression);
  return { ...packet, residual: compression.error_feedback ? subtract(wanted, packet.value) : null };
}

function runFedAvg({ broadcast, trainer, compression }, state) {
  const x = decodeVector(broadcast);
  const delta = subtract(trainer.runSgd(x), x);
  const { bytes, residual } = packUpdate(delta, compression, state.residual);
  return { upload: bytes, state: { residual } };
}

function runFedAu({ order, broadcast, trainer, options, compression }, state) {
  const { intervals = 0, last = 0 } = state;
  const cutoff = options.interval_cutoff ?? 0;
  const cuts = cutoff === 0 ? 0 : Math.floor((order.round - 1 - last) / cutoff);
  const count = intervals + cuts;
  const omega = count === 0 ? 1 : (last + cuts * cutoff) / count;

  const x = decodeVector(broadcast);
  const delta = subtract(trainer.runSgd(x), x);
  const { bytes, residual } = packUpdate(scale(delta, Math.fround(omega)), compression, state.residual);
  return { upload: bytes, state: { intervals: count + 1, last: order.round, residual } };
}

function runFedSpeed({ broadcast, trainer, options, compression }, state) {
  const x = decodeVector(broadcast);
  const h = state.h ?? zeros(x.length);
  const shift = subtract(h, x);
  const mu = 1 / options.lambda;
  const trained = trainer.runSgd(x, (y, batch) => {
    const { plain, perturbed } = trainer.computeSamGradients(y, batch, options.rho, 1e-7);
    const g = interpolate(plain, perturbed, options.alpha);
    if (options.clip === "official")
      return add(trainer.clipGradient(add(g, shift, mu)), y, mu);
    return add(trainer.clipGradient(g), add(y, shift), mu);
  });

  const delta = subtract(trained, x);
  const averagesAll = options.dual_average === "all";
  const update = averagesAll ? delta : add(h, delta, 2);
  const { bytes, value, residual } = packUpdate(update, compression, state.residual);
  const nextH = averagesAll ? add(h, value) : interpolate(h, value, 0.5);
  return { upload: bytes, state: { h: nextH, residual } };
}

function runDFedSam({ order, inbox, initial, trainer, options }, state) {
  const train = start => trainer.runSgd(start, (y, batch) => {
    const { perturbed } = trainer.computeSamGradients(y, batch, options.rho, 1e-12);
    return trainer.clipGradient(perturbed);
  });
  const trainsFirst = options.order === "adapt_then_combine";
  if (order.kind === "KIND_SEND") {
    const x = state.x ?? initial;
    const message = trainsFirst && order.phase === 0 ? train(x) : x;
    return { upload: encodeVector(message), state };
  }

  let x = zeros(initial.length);
  for (const { weight, message } of inbox)
    x = add(x, decodeVector(message), weight);
  if (!trainsFirst && order.phase === options.gossip_steps - 1)
    x = train(x);
  return { upload: order.wants_model ? encodeVector(x) : null, state: { x } };
}

function runEControl({ broadcast, trainer, options, compression }, state) {
  const x = decodeVector(broadcast);
  const g = add(trainer.computeBatchGradient(x), x, trainer.local.weight_decay);
  const isFirst = !state.h;
  if (isFirst && options.start === "gradient")
    return { upload: encodeVector(g), state: { h: g } };

  const start = isFirst && options.start === "compressed" ? compress(g, compression) : null;
  const h = state.h ?? start?.value ?? zeros(x.length);
  const e = state.e ?? zeros(x.length);
  const difference = subtract(g, h);
  let packet = compress(add(difference, e, options.eta), compression);
  const next = { e: subtract(add(e, difference), packet.value), h: add(h, packet.value) };
  if (start)
    packet = avoidDenseLength({ bytes: Buffer.concat([start.bytes, packet.bytes]), value: next.h });
  return { upload: packet.bytes, state: next };
}

/** Repeats the server's step of the previous round, and returns Adam's x, m and v as the server has them. */
function replayAdamStep({ order, broadcast, initial, trainer, options }, { x, m, v }) {
  const previous = order.round - 1;
  if (previous === 0)
    return { x: decodeVector(broadcast), m: zeros(initial.length), v: zeros(initial.length) };

  const isWarmUp = previous <= options.warmup_rounds;
  if (isWarmUp) {
    const meanGradient = decodeVector(broadcast);
    m = interpolate(meanGradient, m, options.beta1);
    v = interpolate(meanGradient.map(value => value * value), v, options.beta2);
  } else {
    m = decodeSigns(broadcast, x.length);
  }

  const correctBias = (moment, beta) => isWarmUp && options.bias_correction ? moment / (1 - beta ** previous) : moment;
  const step = m.map((_, i) => correctBias(m[i], options.beta1) / (Math.sqrt(correctBias(v[i], options.beta2)) + options.epsilon));
  const direction = add(step, x, trainer.local.weight_decay);
  return { x: add(x, direction, -trainer.getLearningRate(previous)), m, v };
}

function runOneBitAdam(context, state) {
  const { order, trainer, options } = context;
  const adam = replayAdamStep(context, state);
  const g = trainer.computeBatchGradient(adam.x);
  if (order.round <= options.warmup_rounds)
    return { upload: encodeVector(g), state: adam };

  const e = state.e ?? zeros(g.length);
  const u = add(interpolate(g, adam.m, options.beta1), e);
  const packet = packSigns(u, { scale: "l2" });
  return { upload: packet.bytes, state: { ...adam, e: subtract(u, packet.value) } };
}

const ALGORITHMS = {
  fedavg: runFedAvg,
  fedau: runFedAu,
  fedspeed: runFedSpeed,
  dfedsam: runDFedSam,
  econtrol: runEControl,
  onebit_adam: runOneBitAdam,
};

module.exports = { ALGORITHMS };
