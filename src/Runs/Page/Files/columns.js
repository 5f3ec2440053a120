// The columns of the list. Each has an id for the URL, a name, read(summary) for the value to sort by, and show(value, summary).
"use strict";

const LEADING_KEYS = 2; // further keys follow the results, which would otherwise be out of view

const NAME_COLUMN = { id: "1", name: "experiment", isText: true, read: ({ title }) => title };
const STATE_COLUMN = { id: "2", name: "state", isText: true, read: ({ runs }) => statesOf(runs) };
const ROUNDS_COLUMN = {
  id: "3",
  name: "progress",
  read: summary => summary.numbers ? findCounted(summary).rounds_done : null,
  show: (done, summary) => `${count(done)} of ${count(findCounted(summary).rounds)}`,
};
const SEEDS_COLUMN = { id: "seeds", name: "seeds", read: ({ numbers }) => numbers?.counted.length };
const LAST_COLUMNS = [
  { id: "6", name: "final train loss", read: ({ numbers }) => numbers?.is_provisional ? null : numbers?.train_loss, show: digits },
  { id: "7", name: "bytes", read: ({ numbers }) => numbers?.bytes, show: bytes },
  { id: "8", name: "wall time", read: ({ numbers }) => numbers?.wall_seconds, show: duration },
  { id: "9", name: "started", read: ({ runs: [run] }) => run.started_at, show: dateText },
  { id: "seed", name: "seed", read: summary => summary.numbers?.counted.length === 1 ? findCounted(summary).seed : null },
  { id: "run", name: "run", isText: true, read: ({ runs }) => runs.length === 1 ? runs[0].folder.split("/").at(-1) : null },
];

function findCounted({ runs, numbers }) {
  return runs.find(run => run.id === numbers.counted[0]);
}

// Returns the columns for some experiments. The state is the last, so that it can stay in view at the right edge.
function listColumns(summaries, isValidation) {
  const readable = summaries.filter(summary => summary.numbers);
  const keys = listKeyColumns(readable.map(({ runs }) => runs[0]));
  const results = readable.map(({ numbers }) => numbers.results).filter(own => own.length > 0);
  const isShared = results.length > 0 && results.every(([first]) => first.measure === results[0][0].measure);
  const title = isShared ? nameResult(results[0][0], isValidation) : "result";
  const main = createResultColumns("4", title, own => own[0], result => isShared ? "" : nameResult(result, isValidation));
  const titles = new Map(results.flatMap(own => own.slice(1)).map(result => [result.measure, nameResult(result, isValidation)]));
  const others = [...titles].map(([name, text]) => createResultColumns(name, text, own => own.find(one => one.measure === name)));
  const width = readable.some(({ runs }) => runs.length > 1) ? 2 : 1;
  const best = {
    id: "5",
    name: isShared ? `best ${title}` : "best",
    read: ({ numbers }) => numbers?.results[0]?.best,
    show: (value, { numbers }) => formatResult(value, numbers.results[0]),
  };

  // A tuning run is told apart by a tuned key, too. Outside a study, the name already says what differs.
  const hasSettings = readable.some(({ runs }) => runs[0].study);
  const leading = isValidation || hasSettings ? keys.splice(0, LEADING_KEYS + Number(isValidation)) : [];
  return [
    NAME_COLUMN, ...leading, ...main.slice(0, width), ROUNDS_COLUMN, SEEDS_COLUMN, ...keys, ...others.flatMap(pair => pair.slice(0, width)),
    best, ...LAST_COLUMNS, STATE_COLUMN,
  ];
}

// The varied keys come first, and then those that tell experiments of the same name apart.
function listKeyColumns(firsts) {
  const all = differing(firsts);
  const varied = [...new Set(firsts.flatMap(run => studies.get(run.study)?.varied ?? []))];
  const ofSweeps = varied.flatMap(section => all.filter(key => key === section || key.startsWith(`${section}.`)));
  const ofNamesakes = [...Map.groupBy(firsts, run => run.name).values()].flatMap(differing);
  const keys = [...new Set([...ofSweeps, ...ofNamesakes, ...all])];
  const byName = Map.groupBy(keys, shortenKey);
  return keys.map(key => ({
    id: `key:${key}`,
    name: (byName.get(shortenKey(key)).length === 1 ? shortenKey(key) : key).replaceAll("_", " "),
    title: key,
    isText: true,
    read: ({ numbers, runs }) => numbers && keyOf(runs[0], key),
  }));
}

function nameResult({ title }, isValidation) {
  return isValidation ? title.replace(/^test /, "validation ") : title;
}

// choose: returns one of a row's results. describe: returns its name for the cell, if the heading does not have it.
function createResultColumns(id, name, choose, describe = () => "") {
  const find = ({ numbers }) => numbers && choose(numbers.results);
  const average = {
    id,
    name,
    read: summary => find(summary)?.mean,
    show: (value, summary) => formatResult(value, find(summary)),
    remark: summary => [describe(find(summary)), summary.numbers.is_provisional && "provisional"].filter(Boolean).join("\n"),
  };
  const spread = {
    id: `sd:${id}`,
    name: "SD",
    title: `Standard deviation of the ${name} over the seeds`,
    read: summary => find(summary)?.deviation,
    show: (value, summary) => formatDeviation(value, find(summary)),
  };
  return [average, spread];
}

function formatDeviation(value, result) {
  if (result.is_geometric)
    return `×/÷ ${value.toFixed(2)}`;
  return result.unit === "share" ? (100 * value).toFixed(2) : formatResult(Number(value.toPrecision(2)), result);
}

function statesOf(runs) {
  const states = [...Map.groupBy(runs, stateOf)];
  return states.length === 1 ? states[0][0] : states.map(([state, some]) => `${some.length} ${state}`).join(", ");
}

function stateOf(run) {
  // While a site is working, the run is not held up.
  if (run.state === "running" && /^Round \d+ (received|is waiting.*\(not connected\))/.test(run.message ?? ""))
    return "waiting";
  // A process that was killed cannot say so: its run stays "running" without news.
  const silence = run.changed_at ? (Date.now() - new Date(run.changed_at)) / 1000 : 0;
  return run.state === "running" && silence > 60 ? `running, no update for ${duration(60 * Math.floor(silence / 60))}` : run.state;
}
