// Runs that differ by their seed alone, as one line. Starling computes its numbers.
"use strict";

const SEEDS = { interval: "mean and interval", range: "mean and range", single: "each seed", difference: "paired difference" };
const means = new Map(); // a group, or "difference" → its mean curves

function seeds(number) {
  return `${number} ${number === 1 ? "seed" : "seeds"}`;
}

// Those runs of a group that are in its mean, one for each seed. Each of the others has its own curve.
function selectAveraged(group) {
  const complete = group.filter(run => run.state === "complete");
  const isCounted = run => experiments.rows[run.group]?.counted.includes(run.id);
  return [...Map.groupBy(complete, run => run.seed).values()].map(same => same.find(isCounted) ?? same.at(-1));
}

// Returns null if the metric has no mean. kind: interval or range.
function lineOfSeeds(id, name, axis, kind) {
  const found = means.get(id);
  const curve = found?.metrics.find(metric => metric.name === name);
  if (!curve)
    return null;
  const band = kind === "range"
    ? { names: ["lowest", "highest"], low: curve.min, high: curve.max }
    : { names: ["interval from", "to"], low: curve.low, high: curve.high };
  return { isThin: found.is_thin, seeds: found.seeds, round: found.axes.round, x: found.axes[axis], y: curve.mean, ...band };
}
