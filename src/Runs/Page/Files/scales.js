// Axes: what they are of, round numbers along them, and how far they go.
"use strict";

const exactShare = value => percent((100 * value).toFixed(2));
const CHARTS = [
  { key: "test_accuracy", name: "test_accuracy", title: "Test accuracy", show: exactShare, mark: share },
  { key: "test_loss", name: "test_loss", title: "Test loss", show: digits, mark: digits },
  { key: "train_loss", name: "train_loss", title: "Training loss", show: digits, mark: digits },
];

// Formats a result in the unit of its measure.
function formatResult(value, { unit }) {
  return ({ share: exactShare, bytes, seconds: duration }[unit] ?? digits)(value);
}

const AXES = {
  round: { name: "rounds", label: "round", show: count },
  bytes: { name: "bytes", label: "total bytes sent", show: bytes },
  bytes_up: { name: "uploads", label: "bytes uploaded", show: bytes },
  gradients: { name: "gradients", label: "per-sample gradients", show: value => scaled(value, ["", "k", "M", "G", "T"], 1000).trim() },
  simulated_seconds: { name: "simulated time", label: "simulated time", show: duration, steps: timeSteps },
  wall_seconds: { name: "wall time", label: "wall time", show: duration, steps: timeSteps },
};

// A place on an axis, in words.
function placeText(axis, value) {
  return `${axis === "round" ? "round " : ""}${AXES[axis].show(axis === "round" ? Math.round(value) : value)}`;
}

// Steps of time that become round numbers of seconds, minutes and hours.
function timeSteps(least) {
  return least <= 50 ? null : [60, 120, 300, 600, 1200, 1800, 3600, 7200, 18000, 36000].find(step => step >= least) ?? null;
}

// Round numbers from low to high, at most so many steps.
function ticks(low, high, most, steps = () => null) {
  const least = (high - low) / Math.max(1, most);
  if (!(least > 0))
    return [low];
  const power = 10 ** Math.floor(Math.log10(least));
  const step = steps(least) ?? [1, 2, 5, 10].map(factor => factor * power).find(step => step >= least * (1 - 1e-9));
  const first = Math.ceil(low / step - 1e-9);
  // Multiples of a power below 1 have digits of their own from rounding.
  return Array.from({ length: Math.floor(high / step + 1e-9) - first + 1 }, (_, i) => Number(((first + i) * step).toPrecision(12)));
}

// The marks of a logarithmic axis: powers of ten, and where these are few also their double and fivefold.
function decades(min, max) {
  const steps = Math.log10(max / min) > 2 ? [1] : [1, 2, 5];
  const marks = [];
  for (let power = Math.floor(Math.log10(min)); power <= Math.log10(max); power++)
    marks.push(...steps.map(step => step * 10 ** power).filter(mark => mark >= min && mark <= max));
  return marks.length > 1 ? marks : [min, max].map(end => Number(end.toPrecision(2)));
}

// From the lowest to the highest of some values, with some room; null where there are none.
function extent(values, isLog, room) {
  let [low, high] = [Infinity, -Infinity];
  for (const value of values) {
    if (value === null || value === undefined || isLog && value <= 0)
      continue;
    low = Math.min(low, value);
    high = Math.max(high, value);
  }

  if (low > high)
    return null;
  if (isLog)
    return low === high ? [low / 2, high * 2] : [low * (low / high) ** room, high * (high / low) ** room];
  const more = high > low ? room * (high - low) : Math.abs(high) / 10 || 1;
  return [low - more, high + more];
}
