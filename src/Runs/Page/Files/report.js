// report.html: the same curves and views as the page, of data that the file itself holds.
"use strict";

const { runs: reported, keys, rows, means: averaged, comparison } = JSON.parse(document.getElementById("data").textContent);
const curves = new Map(reported.map(({ run, curves }) => [run.id, columnsOf(curves)]));
document.getElementById("drawn").hidden = false;
takeExperiments(keys, rows);
Object.entries(averaged).forEach(([id, mean]) => means.set(id, mean));
const charts = new Curves(document.getElementById("curves"));
const runs = reported.map(({ run }) => run);
charts.draw(runs, curves);
if (reported.length === 1) {
  // What stands out is above the curves.
  const [{ run, views }] = reported;
  showRun(document.getElementById("run"), run, { findings: [], views });
} else {
  const said = comparison ?? "These runs have no evaluation metric in common.";
  showComparison(document.getElementById("compared"), arms(runs), said, charts);
}

// Only now: where a browser is too old for this script, the pictures stay.
document.getElementById("static").remove();
