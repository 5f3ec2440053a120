// The studies among the listed runs. In the URL, study=ID selects a whole study, and scope=ID lists only its runs.
"use strict";

const TUNING_SEED = 1000000; // Search.SeedOffset
const MAX_STUDY_CURVES = 24;
const studies = new Map(); // id → study, as the server lists it

function takeStudies(listedStudies, listedRuns) {
  studies.clear();
  for (const study of listedStudies)
    studies.set(study.id, study);

  listedRuns.filter(isTuningRun).forEach(run => experiments.validated.add(run.group));
}

// A server does not know the study that submitted a run, so the run's own keys decide.
function isTuningRun(run) {
  return Number(run.seed) >= TUNING_SEED && keyOf(run, "evaluation.split") === "validation";
}

// Returns the study to which all these runs belong, or undefined.
function findCommonStudy(some) {
  return some.every(run => run.study === some[0].study) ? studies.get(some[0]?.study) : undefined;
}

// Returns the complete study whose table has exactly these runs, or undefined.
function findWholeStudy(ids) {
  return [...studies.values()].find(study => ids.size > 0 && study.runs.length === ids.size && study.runs.every(id => ids.has(id)));
}

// Returns the runs whose curves a study opens with. While it is still tuning, these are its tuning runs.
function selectStudyRuns(study, runsById) {
  let members = study.runs.map(id => runsById.get(id)).filter(Boolean);
  if (members.length === 0) {
    const started = [...runsById.values()].filter(run => run.study === study.id && run.state !== "unreadable");
    members = started.every(isTuningRun) ? started : started.filter(run => !isTuningRun(run));
  }

  // A large study opens with only its first experiment, because all its curves would be slow and unreadable.
  const groups = arms(members);
  return groups.length > MAX_STUDY_CURVES ? groups[0] : members;
}

// Gives each arm a colour, in the order of the study's figure, and each of its settings a dash pattern. Null if there are too many.
function placeByArm(entries) {
  const firsts = entries.map(entry => entry.runs[0]);
  const study = findCommonStudy(firsts);
  if (!study || study.arms.length < 2 || study.arms.length > COLOURS)
    return null;

  const names = study.arms.toSorted((a, b) => (b === view.baseline) - (a === view.baseline));
  const byArm = Map.groupBy(firsts, run => run.name);
  if ([...byArm].some(([name, members]) => !names.includes(name) || members.length > DASHES.length))
    return null;
  return firsts.map(run => names.indexOf(run.name) + COLOURS * byArm.get(run.name).indexOf(run));
}

// A directory that is itself a study needs no menu.
function showStudyMenu(menu) {
  const options = [["", "All runs"], ...[...studies.values()].map(study => [study.id, study.name])];
  const key = JSON.stringify(options);
  if (menu.dataset.key !== key)
    menu.replaceChildren(...options.map(([value, name]) => element("option", name, { value })));
  menu.dataset.key = key;
  menu.value = studies.has(view.scope) ? view.scope : "";
  menu.hidden = [...studies.keys()].every(id => id === ".");
}
