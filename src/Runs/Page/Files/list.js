// The list of runs: a row per experiment, which expands to its seeds, and a separate table with the tuning runs of each arm.
"use strict";

// The runs that a row's checkbox selects: one for each seed.
function selectShown(runs) {
  return runs.filter(run => experiments.rows[run.group]?.shown.includes(run.id));
}

// An expanded row has the numbers of its run.
function summariseRun(run, { results = [] } = {}) {
  const own = results.map(result => result.measure === run.measure
    ? { ...result, mean: run.result, deviation: null, best: run.best }
    : { ...result, mean: run.other_results?.[result.measure], deviation: null, best: null });
  const numbers = { ...run, results: own, counted: [run.id], is_provisional: !["complete", "diverged"].includes(run.state) };
  return { key: run.id, title: `seed ${run.seed}`, runs: [run], numbers, selectable: [run], matching: [run] };
}

// matching: those of its runs that the filter finds. The others are neither selected nor cancelled with it.
function summariseExperiment(runs, matching, numbers) {
  const [{ id, group, name, algorithm, study }] = runs;
  // A study has columns for its settings.
  const title = study || !numbers ? name : experiments.rows[group].name;
  const words = title.toLowerCase().split(" ");
  const remark = [...new Set([name, algorithm])].filter(word => word !== title && !words.includes(word.toLowerCase())).join(" · ");
  const shown = selectShown(matching);
  const selectable = shown.length > 0 || !numbers ? shown : matching;
  const listChildren = () => matching.toSorted((a, b) => a.seed - b.seed).map(run => summariseRun(run, numbers));
  return { key: group || id, title, remark, runs, numbers, selectable, matching, listChildren: runs.length > 1 ? listChildren : null };
}

// A mean over different candidates would say nothing, so only the expanded rows have numbers.
function summariseTuning(key, candidates) {
  const runs = candidates.flatMap(candidate => candidate.runs);
  return {
    key,
    title: runs[0].name,
    remark: `${count(runs.length)} ${runs.length === 1 ? "run" : "runs"}`,
    runs,
    matching: runs,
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
    this.groups = [];
    this.main = new RunTable(document.querySelector("#list table"), "sort", select, addActions);
    this.tuning = new RunTable(document.querySelector("#tuning table"), "sortTuning", select, addActions);
    this.filter = document.getElementById("filter");
    this.filter.value = view.filter || "";
    this.filter.addEventListener("input", () => {
      keep({ filter: this.filter.value }, false);
      this.show();
    });
    document.getElementById("all").addEventListener("click", () => this.selectOnly(this.main.summaries));
    document.getElementById("clear").addEventListener("click", () => this.selectOnly([]));
  }

  // runs: all that are listed, the newest first.
  take(runs) {
    const inScope = studies.has(view.scope) ? runs.filter(run => run.study === view.scope) : runs;
    this.groups = arms(inScope);
    this.show();
  }

  show() {
    const isWanted = filterOf(this.filter.value);
    const matches = this.groups.map(runs => [runs, runs.filter(isWanted)]).filter(([, matching]) => matching.length > 0);
    const wanted = new Map();
    const found = orderExperiments(matches.map(([runs, matching]) => summariseExperiment(runs, matching, findNumbers(matching, wanted))));
    if (wanted.size > 0)
      fetchNumbers(wanted).then(() => this.show(), tell);
    const { tuning = [], main = [] } = Object.groupBy(found, ({ runs }) => runs.every(isTuningRun) ? "tuning" : "main");
    document.getElementById("none").hidden = found.length > 0 || this.groups.length === 0;
    this.main.setContent(main, listColumns(main, false));

    const columns = listColumns(tuning, true);
    const keys = columns.filter(column => column.id.startsWith("key:"));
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
