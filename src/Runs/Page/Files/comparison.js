// The dashboard's comparison: the table and figure of a study, or else those of the selected experiments.
"use strict";

const compared = document.getElementById("compared");
let verdict = {}; // the latest request's key, and the server's answer

// A key under "Plot against" regroups the selected runs, which replaces the study's own table.
function findComparedStudy() {
  return view.against ? undefined : studies.get(view.study);
}

function showVerdict() {
  const study = findComparedStudy();
  const groups = arms(chosenRuns());
  const key = JSON.stringify([study?.id, groups.map(group => group.map(run => [run.id, run.state])), [...charts.places]]);
  if (compared.dataset.key === key && compared.answer === verdict.answer)
    return;
  compared.dataset.key = key;
  compared.answer = verdict.answer;
  compared.classList.toggle("leading", Boolean(study || view.against));
  const focused = compared.contains(document.activeElement) ? document.activeElement.id : "";
  showComparison(compared, groups, verdict.answer ?? null, charts, createControls(groups, verdict.answer ?? {}), study);
  document.getElementById(focused)?.focus();
}

// The menus above the comparison, and the buttons that save its figure.
function createControls(groups, { axes = [], measures = [], costs = [], measure, sweep, figure }) {
  const study = findComparedStudy();
  const change = changes => {
    // Earlier choices that do not fit these runs are dropped.
    keep({ ...!sweep && !study ? { against: "", baseline: "" } : {}, ...measure !== view.measure ? { measure: "" } : {}, ...changes });
    update();
  };
  const controls = element("div", "", { class: "controls" });
  if (study && !measure)
    return controls;

  controls.append(createBaselineMenu(groups, sweep, change));
  const metrics = [...new Set([...measures, ...costs, findCommonStudy(groups.flat())?.measure?.name, measure])].filter(Boolean);
  if (metrics.length > 1)
    controls.append(menuOf("measure", "Metric", pairTexts(metrics), measure, name => change({ measure: name })));
  if (axes.length > 0 && groups.length > 1) {
    const usual = studies.get(view.study)?.varied.map(shortenKey).join(", ") || "nothing";
    const options = [["", usual], ...pairTexts(axes)];
    controls.append(menuOf("against", "Plot against", options, sweep && view.against || "", against => change({ against, baseline: "" })));
  }

  if (sweep || figure)
    controls.append(createSaveButton("svg"), createSaveButton("pdf"));
  return controls;
}

function pairTexts(texts) {
  return texts.map(name => [name, name]);
}

function createBaselineMenu(groups, sweep, change) {
  const named = sweep?.baselines ?? findComparedStudy()?.arms;
  if (named)
    return menuOf("baseline", "Baseline", pairTexts(named), sweep?.baseline || view.baseline || named[0], baseline => change({ baseline }));
  const names = groups.map(([run]) => nameArm(run));
  return menuOf("baseline", "Baseline", [...names.entries()], 0, i => change({ base: groups[i][0].group }));
}

function createSaveButton(format) {
  const button = element("button", format.toUpperCase(), { type: "button", "aria-label": `Save the figure as ${format.toUpperCase()}` });
  const save = async () => {
    const reply = await post(`/comparison/figure.${format}`, createComparisonBody());
    const file = await reply.blob();
    give(`${verdict.answer?.sweep ? "sweep" : "figure"}.${format}`, file, file.type);
  };
  button.addEventListener("click", () => save().catch(tell));
  return button;
}

// The study or the selected runs that have ended, and the choices of the menus.
function createComparisonBody() {
  const ended = chosenRuns().filter(run => ["complete", "diverged"].includes(run.state));
  return {
    study: findComparedStudy()?.id,
    runs: ended.map(run => run.id),
    names: Object.fromEntries(ended.map(run => [run.id, nameArm(run)])),
    against: view.against || undefined,
    measure: view.measure || findCommonStudy(ended)?.measure?.name,
    baseline: view.baseline || undefined,
  };
}

async function fetchComparison(study, body) {
  if (study?.runs.length === 0)
    return study.message || "The table and figure appear when the study is complete. To compare the runs so far, click Select all.";
  if (!study && body.runs.length === 0)
    return { arms: [] };
  const reply = await post("/comparison", body);
  return reply.json();
}

// Asks again when other runs are selected or have ended. Meanwhile the previous answer stays, dimmed.
async function askVerdict() {
  const study = findComparedStudy();
  const body = createComparisonBody();
  const size = arms(chosenRuns()).length;
  const key = JSON.stringify([size, body, study, chosenRuns().map(run => run.final_hash)]);
  if (verdict.key === key || size < 2 && !study)
    return;
  verdict.key = key;
  compared.setAttribute("aria-busy", true);
  const answer = await fetchComparison(study, body).catch(fault => fault);
  if (verdict.key !== key)
    return;

  // If the server is unreachable, the next update asks again.
  if (answer instanceof Error)
    verdict = answer.isAway ? {} : { key, answer: answer.message };
  else
    verdict = { key, answer };
  compared.setAttribute("aria-busy", false);
  showVerdict();
  list.show();
}
