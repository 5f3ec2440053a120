// The field above the list: words that a run's names or values contain, and KEY=VALUE for those with a value.
"use strict";

function isSame(value, wanted) {
  return value !== undefined && (value.toLowerCase() === wanted || wanted !== "" && Number(value) === Number(wanted));
}

// Whether a run is what a word asks for. A key may be shortened as in the headings.
function isFound(run, word) {
  const keys = Object.entries({ ...experiments.common, ...experiments.own[run.group], seed: run.seed, name: run.name });
  const [, key, wanted] = /^([\w.-]+)[=:](.*)$/.exec(word) ?? [];
  if (key === undefined)
    return [nameArm(run), run.folder, run.submitter ?? "", ...keys.map(([, value]) => value)].some(text => text.toLowerCase().includes(word));
  if (key === "state")
    return [run.state, stateOf(run)].some(state => state.startsWith(wanted));
  const isExact = keys.some(([name]) => name === key);
  const isMeant = name => isExact ? name === key : [name, name.replace(/\.(kind|name|source)$/, "")].some(form => `.${form}`.endsWith(`.${key}`));
  return keys.some(([name, value]) => isMeant(name) && isSame(value, wanted));
}

// All words must be found.
function filterOf(text) {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  return run => words.every(word => isFound(run, word));
}
