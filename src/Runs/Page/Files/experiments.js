// What experiments are: their keys, in which of them they differ, and what they are called.
"use strict";

const MAX_LABEL_KEYS = 3; // as in ExperimentLabels.cs

const experiments = {
  common: {}, // the keys that all have alike
  own: {}, // group → its other keys
  changes: {}, // group → what it changed, compared with the others of its name
  labels: new Map(), // group → its arm and setting in a sweep
  validated: new Set(), // the groups of tuning runs
};

// What the server or the report says of them.
function takeExperiments({ common, own, changes = {} }) {
  Object.assign(experiments, { common, own, changes });
}

// A key of a run's experiment; undefined where it has none.
function keyOf(run, key) {
  return experiments.own[run.group]?.[key] ?? experiments.common[key];
}

function hasExternalClients(run) {
  return Number(keyOf(run, "data.external_clients")) > 0 || keyOf(run, "federation.test_bed") === "true";
}

// What the column simulated_seconds holds in some runs.
function nameTime(runs) {
  if (!runs.some(hasExternalClients))
    return "simulated time";
  return runs.every(hasExternalClients) ? "real time" : "simulated or real time";
}

// The keys that some of the runs have with different values, or that others lack, in their order; name and algorithm aside.
function differing(runs) {
  const keys = new Set(runs.flatMap(run => Object.keys(experiments.own[run.group] ?? {})));
  return [...keys].filter(key => key !== "name" && key !== "algorithm.name" && new Set(runs.map(run => keyOf(run, key))).size > 1);
}

// The shortest names that tell experiments apart, each given by one of its runs; `compare` calls them the same.
function armNames(runs) {
  const both = differing(runs).filter(key => new Set(runs.map(run => keyOf(run, key)).filter(value => value !== undefined)).size > 1);
  const forms = [
    run => experiments.labels.get(run.group) ?? run.name,
    run => run.algorithm,
    run => `${run.name} ${run.algorithm}`,
    ...[both, differing(runs)].filter(keys => keys.length <= MAX_LABEL_KEYS).map(keys => run => [run.algorithm,
      ...keys.filter(key => keyOf(run, key) !== undefined).map(key => `${shortenKey(key)} ${keyOf(run, key)}`)].join(" ")),
  ];
  const form = forms.find(form => new Set(runs.map(form)).size === runs.length) ?? ((run, i) => `${run.name} ${i + 1}`);
  return runs.map((run, i) => form(run, i) + (experiments.validated.has(run.group) ? " (validation)" : ""));
}

// "alpha" for data.partition.alpha, and "topology" for topology.kind.
function shortenKey(key) {
  return key.replace(/\.(kind|name|source)$/, "").split(".").at(-1);
}

// Runs by experiment, each a list of runs that differ by their seed alone.
function arms(runs) {
  return [...Map.groupBy(runs, run => run.group || run.id).values()];
}

// Names of runs, where each is shown by itself.
function runNames(groups) {
  const names = armNames(groups.map(([run]) => run));
  return groups.flatMap((group, i) => group.map(run => group.length === 1 ? names[i]
    : bySeed(group).size === group.length ? `${names[i]} seed ${run.seed}`
    : `${names[i]} seed ${run.seed} ${run.folder.split("/").at(-1)}`));
}

// For several experiments a table of the keys in which they differ, and of nothing else.
function differencesOf(groups, marks) {
  const firsts = groups.map(([run]) => run);
  const keys = [...new Set(firsts.map(run => run.algorithm)).size > 1 ? ["algorithm.name"] : [], ...differing(firsts)];
  if (keys.length === 0)
    return element("p", "These experiments do not differ in any key that affects results.");
  const made = table(["key", ...armNames(firsts)], keys.map(key => [key, ...firsts.map(run => element("td", keyOf(run, key) ?? "–"))]));
  marks.forEach((place, i) => place !== undefined && made.tHead.rows[0].cells[i + 1].prepend(markIn(place)));
  return element("div", "", { class: "wide", tabindex: 0, role: "region", "aria-label": "Keys that differ" }, made);
}

// The configuration of one run: what its author chose, and the rest folded.
function configurationOf({ written, defaults }) {
  const facts = keys => element("table", "", { class: "facts" }, element("tbody", "", {},
    ...keys.map(({ name, value }) => element("tr", "", {}, element("th", name, { scope: "row" }), element("td", value)))));
  return [facts(written), element("details", "", {}, element("summary", `${defaults.length} more keys: defaults and automatically chosen values`), facts(defaults))];
}
