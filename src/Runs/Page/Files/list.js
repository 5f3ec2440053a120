// The list of runs: a row per experiment, which expands to its seeds, and a separate table with the tuning runs of each arm.
"use strict";

// Of runs that are listed newest first, those that count: one that repeats another's seed is older news.
function counted(runs) {
  return [...bySeed(runs.toReversed()).values()];
}

function summariseRuns(key, title, runs) {
  const scored = counted(runs).filter(run => run.state !== "unreadable");
  return { key, title, runs, scored, selectable: scored };
}

function summariseExperiment(runs) {
  const [{ id, group, name, algorithm, started_at: start }] = runs;
  const summary = summariseRuns(group || id, name, runs);
  if (algorithm.toLowerCase() !== name.toLowerCase())
    summary.remark = algorithm;
  if (experiments.changes[group])
    summary.changes = [experiments.changes[group], start && dateText(start)].filter(Boolean).join("\n");
  if (runs.length > 1)
    summary.listChildren = () => runs.toSorted((a, b) => a.seed - b.seed).map(run => summariseRuns(run.id, `seed ${run.seed}`, [run]));
  return summary;
}

// A mean over different candidates would say nothing, so only the expanded rows have numbers.
function summariseTuning(key, candidates) {
  const runs = candidates.flatMap(candidate => candidate.runs);
  return {
    key,
    title: runs[0].name,
    remark: `${count(runs.length)} ${runs.length === 1 ? "run" : "runs"}`,
    runs,
    scored: [],
    selectable: candidates.flatMap(candidate => candidate.selectable),
    listChildren: sort => sort(candidates.map(candidate => ({ ...candidate, listChildren: null }))),
  };
}

// The newest experiment comes first, but those of a complete study stay together, in the order of its table.
function orderExperiments(summaries) {
  const ranks = new Map([...studies.values()].flatMap(study => study.runs.map((id, rank) => [id, rank])));
  const findRank = ({ runs: [run] }) => ranks.get(run.id) ?? ranks.size;
  const blocks = Map.groupBy(summaries, summary => summary.runs[0].study ?? summary);
  return [...blocks.values()].flatMap(block => block.sort((a, b) => findRank(a) - findRank(b)));
}

class RunList {
  // changed: called when the user has selected other runs; addActions: adds a server's buttons to a row.
  constructor(changed, addActions) {
    const select = (summary, isTicked) => this.selectRow(summary, isTicked);
    this.changed = changed;
    this.summaries = [];
    this.main = new RunTable(document.querySelector("#list table"), "sort", select, addActions);
    this.tuning = new RunTable(document.querySelector("#tuning table"), "sortTuning", select, addActions);
    this.filter = document.getElementById("filter");
    this.filter.value = view.filter || "";
    this.filter.addEventListener("input", () => {
      keep({ filter: this.filter.value });
      this.show();
    });
    document.getElementById("all").addEventListener("click", () => this.selectOnly(this.main.summaries));
    document.getElementById("clear").addEventListener("click", () => this.selectOnly([]));
  }

  // runs: all that are listed, the newest first.
  take(runs) {
    const inScope = studies.has(view.scope) ? runs.filter(run => run.study === view.scope) : runs;
    this.summaries = orderExperiments(arms(inScope).map(summariseExperiment));
    this.show();
  }

  show() {
    const isWanted = filterOf(this.filter.value);
    const found = this.summaries.filter(({ runs }) => isWanted(runs));
    const { tuning = [], main = [] } = Object.groupBy(found, ({ runs }) => runs.every(isTuningRun) ? "tuning" : "main");
    document.getElementById("none").hidden = found.length > 0 || this.summaries.length === 0;
    this.main.setContent(main, listColumns(main.map(({ runs }) => runs), false));

    const columns = listColumns(tuning.map(({ runs }) => runs), true);
    const keys = columns.filter(column => column.isText);
    tuning.sort((a, b) => keys.reduce((order, { read }) => order || compareValues(read(a), read(b)), 0));
    const byArm = Map.groupBy(tuning, ({ runs: [run] }) => JSON.stringify([run.study, run.name]));
    const folded = [...byArm].map(([key, candidates]) => summariseTuning(key, candidates));
    document.getElementById("tuning").hidden = tuning.length === 0;
    this.tuning.setContent(folded, columns);
  }

  showMarks(places) {
    this.main.showMarks(places);
    this.tuning.showMarks(places);
  }

  selectRow({ runs, selectable }, isTicked) {
    if (isTicked)
      selectable.forEach(run => chosen.add(run.id));
    else
      runs.forEach(run => chosen.delete(run.id));
    this.reportSelection();
  }

  selectOnly(summaries) {
    chosen.clear();
    summaries.flatMap(summary => summary.selectable).forEach(run => chosen.add(run.id));
    this.reportSelection();
  }

  reportSelection() {
    chosen.forEach(id => asked.add(id));
    this.show();
    this.changed();
  }
}
