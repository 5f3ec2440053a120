// What experiments are: their keys, in which of them they differ, and what they are called.
"use strict";

const experiments = {
  common: {}, // the keys that all have alike
  own: {}, // group → its other keys
  rows: {}, // group → its name, the runs that count, and its results
  validated: new Set(), // the groups of tuning runs
};

// What the server or the report says of them.
function takeExperiments({ common, own }, rows) {
  Object.assign(experiments, { common, own, rows });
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

// The name of a run's experiment in the list, in legends and in tables.
function nameArm(run) {
  return (experiments.rows[run.group]?.name ?? run.name) + (experiments.validated.has(run.group) ? " (validation)" : "");
}

// "alpha" for data.partition.alpha, and "topology" for topology.kind.
function shortenKey(key) {
  return key.includes(" ") ? key : key.replace(/\.(kind|name|source)$/, "").split(".").at(-1);
}

// Runs by experiment, each a list of runs that differ by their seed alone.
function arms(runs) {
  return [...Map.groupBy(runs, run => run.group || run.id).values()];
}

// The name of a run that is shown by itself, beside the others of its group.
function nameRun(run, group) {
  const isRepeated = group.some(other => other !== run && other.seed === run.seed);
  const state = run.state === "complete" ? "" : `, ${run.state}`;
  return `${nameArm(run)}${group.length > 1 ? ` seed ${run.seed}` : ""}${isRepeated ? ` ${run.folder.split("/").at(-1)}` : ""}${state}`;
}

function runNames(groups) {
  return groups.flatMap(group => group.map(run => nameRun(run, group)));
}

// For several experiments a table of the keys in which they differ, and of nothing else.
function differencesOf(groups, marks) {
  const firsts = groups.map(([run]) => run);
  const keys = [...new Set(firsts.map(run => run.algorithm)).size > 1 ? ["algorithm.name"] : [], ...differing(firsts)];
  if (keys.length === 0)
    return element("p", "These experiments do not differ in any key that affects results.");
  const made = table(["key", ...firsts.map(nameArm)], keys.map(key => [key, ...firsts.map(run => element("td", keyOf(run, key) ?? "–"))]));
  marks.forEach((place, i) => place !== undefined && made.tHead.rows[0].cells[i + 1].prepend(markIn(place)));
  return element("div", "", { class: "wide", tabindex: 0, role: "region", "aria-label": "Keys that differ" }, made);
}

// The configuration of one run: what its author chose, and the rest folded.
function configurationOf({ written, defaults }) {
  const facts = keys => element("table", "", { class: "facts" }, element("tbody", "", {},
    ...keys.map(({ name, value }) => element("tr", "", {}, element("th", name, { scope: "row" }), element("td", value)))));
  return [facts(written), element("details", "", {}, element("summary", `${defaults.length} more keys: defaults and automatically chosen values`), facts(defaults))];
}
