// The field above the list: words that a run's names or values contain, and KEY=VALUE for those with a value.
"use strict";

function isSame(value, wanted) {
  return value !== undefined && (value.toLowerCase() === wanted || wanted !== "" && Number(value) === Number(wanted));
}

// Whether an experiment, or one of its runs, is what a word asks for.
function isFound(runs, word) {
  const [, key, wanted] = /^([\w.-]+)[=:](.*)$/.exec(word) ?? [];
  if (key === undefined) {
    const values = Object.values(experiments.own[runs[0].group] ?? {});
    return runs.some(run => [run.name, run.algorithm, run.folder, run.submitter ?? "", ...values].some(text => text.toLowerCase().includes(word)));
  }

  if (["state", "seed", "name", "algorithm"].includes(key))
    return runs.some(run => run[key].toLowerCase().startsWith(wanted) && (key !== "seed" || run.seed === wanted));
  return [experiments.own[runs[0].group] ?? {}, experiments.common]
    .some(keys => Object.entries(keys).some(([name, value]) => (name === key || name.endsWith(`.${key}`)) && isSame(value, wanted)));
}

// All words must be found.
function filterOf(text) {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  return runs => words.every(word => isFound(runs, word));
}
