// The columns of the list. Each has an id for the URL, a name, read(summary) for the value to sort by, and show(value, summary).
"use strict";

const LEADING_KEYS = 2; // further keys follow the results, which would otherwise be out of view

// Earlier URLs name columns by these numbers.
const NAME_COLUMN = { id: "1", name: "experiment", isText: true, read: ({ runs: [run] }) => `${run.name} ${run.algorithm}` };
const STATE_COLUMN = { id: "2", name: "state", isText: true, read: ({ runs }) => statesOf(runs) };
const RESULT_ID = "4";
const ROUNDS_COLUMN = {
  id: "3",
  name: "progress",
  read: ({ runs: [run] }) => run.state === "unreadable" ? null : run.rounds_done,
  show: (done, { runs: [run] }) => `${count(done)} of ${count(run.rounds)}`,
};
const SEEDS_COLUMN = { id: "seeds", name: "seeds", read: ({ scored }) => scored.length || null };
const LAST_COLUMNS = [
  { id: "6", name: "final train loss", read: ({ scored }) => averageOver(dropIfDiverged(scored), run => run.train_loss), show: digits },
  { id: "7", name: "bytes", read: ({ scored }) => averageOver(scored, run => run.bytes), show: bytes },
  { id: "8", name: "wall time", read: ({ scored }) => averageOver(scored, run => run.wall_seconds), show: duration },
  { id: "9", name: "started", read: ({ runs: [run] }) => run.started_at, show: dateText },
  { id: "seed", name: "seed", read: ({ scored }) => scored.length === 1 ? scored[0].seed : null },
  { id: "run", name: "run", isText: true, read: ({ runs }) => runs.length === 1 ? runs[0].folder.split("/").at(-1) : null },
];

// Returns the columns for some experiments, each given by its runs.
function listColumns(groups, isValidation) {
  const firsts = groups.map(group => group.find(run => run.measure) ?? group[0]).filter(run => run.state !== "unreadable");
  const keys = listKeyColumns(firsts);
  const results = listMetrics(firsts).map(metric => createResultColumns(metric, isValidation));
  const [main = [], ...others] = results.map(pair => groups.some(group => group.length > 1) ? pair : pair.slice(0, 1));
  if (main.length > 0)
    main[0].id = RESULT_ID;

  // A tuning run is told apart by a tuned key, too.
  const leading = keys.splice(0, isValidation ? LEADING_KEYS + 1 : LEADING_KEYS);
  return [
    NAME_COLUMN, ...leading, ...main, STATE_COLUMN, ROUNDS_COLUMN, SEEDS_COLUMN, ...keys, ...others.flat(),
    createBestColumn(firsts, isValidation), ...LAST_COLUMNS,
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
    read: ({ scored: [run] }) => run && keyOf(run, key),
  }));
}

// The metric that a study selected comes before the default ones.
function listMetrics(firsts) {
  const metrics = new Map();
  for (const run of firsts) {
    const selected = studies.get(run.study)?.measure;
    if (selected)
      metrics.set(selected.column, { isShare: selected.is_share, isGeometric: selected.is_geometric });
    if (run.measure)
      metrics.set(run.measure, { isShare: !resultKind(run).isLoss });
    for (const name of Object.keys(run.other_results ?? {}))
      metrics.set(name, { isShare: true });
  }

  return [...metrics].map(([name, scale]) => ({ name, ...scale }));
}

function readResult(run, metric) {
  if (metric === run.measure)
    return run.result;
  return metric === studies.get(run.study)?.measure?.column ? run.study_result : run.other_results?.[metric];
}

function nameMetric(metric, isValidation) {
  return (isValidation ? metric.replace(/^test_/, "validation_") : metric).replaceAll("_", " ");
}

function createResultColumns({ name, isShare, isGeometric }, isValidation) {
  const [toScale, fromScale] = isGeometric ? [Math.log, Math.exp] : [Number, Number];
  const summarise = (scored, statistic, minSeeds) => {
    const values = dropIfDiverged(scored).map(run => readResult(run, name)).filter(Number.isFinite).map(toScale);
    // As in a study's table, there is no geometric mean if a seed's result is not positive.
    return values.length >= minSeeds && values.every(Number.isFinite) ? fromScale(statistic(values)) : null;
  };
  const average = {
    id: `mean:${name}`,
    name: nameMetric(name, isValidation),
    title: `${isGeometric ? "Geometric mean" : "Mean"} over the last quarter of the rounds`,
    read: ({ scored }) => summarise(scored, mean, 1),
    show: isShare ? exactShare : digits,
  };
  const spread = {
    id: `sd:${name}`,
    name: "SD",
    title: `${isGeometric ? "Geometric standard" : "Standard"} deviation of ${name} over the seeds`,
    read: ({ scored }) => summarise(scored, deviation, 2),
    show: value => formatDeviation(value, isShare, isGeometric),
  };
  return [average, spread];
}

function formatDeviation(value, isShare, isGeometric) {
  if (isGeometric)
    return `×/÷ ${value.toFixed(2)}`;
  return isShare ? (100 * value).toFixed(2) : String(Number(value.toPrecision(2)));
}

function createBestColumn(firsts, isValidation) {
  const metrics = [...new Set(firsts.map(run => run.measure).filter(Boolean))];
  const findKind = scored => resultKind(scored.find(run => run.measure));
  return {
    id: "5",
    name: metrics.length === 1 ? `best ${nameMetric(metrics[0], isValidation)}` : "best",
    read: ({ scored }) => {
      const values = dropIfDiverged(scored).map(run => run.best).filter(Number.isFinite);
      if (values.length === 0)
        return null;
      return findKind(scored).isLoss ? Math.min(...values) : Math.max(...values);
    },
    show: (value, { scored }) => findKind(scored).show(value),
  };
}

// As in a study's table, an experiment has no result if one of its seeds has diverged.
function dropIfDiverged(scored) {
  return scored.some(run => run.state === "diverged") ? [] : scored;
}

function averageOver(some, read) {
  const values = some.map(read).filter(Number.isFinite);
  return values.length > 0 ? mean(values) : null;
}

function statesOf(runs) {
  const states = [...Map.groupBy(runs, stateOf)];
  return states.length === 1 ? states[0][0] : states.map(([state, some]) => `${some.length} ${state}`).join(", ");
}

function stateOf(run) {
  // While a site is working, the run is not held up.
  if (run.state === "running" && /^Round \d+ (received|is waiting.*\((not joined|disconnected)\))/.test(run.message ?? ""))
    return "waiting";
  // A process that was killed cannot say so: its run stays "running" without news.
  const silence = run.changed_at ? (Date.now() - new Date(run.changed_at)) / 1000 : 0;
  return run.state === "running" && silence > 60 ? `running, no update for ${duration(60 * Math.floor(silence / 60))}` : run.state;
}
