// The details of one selected run in the dashboard: its heading, its key figures, its findings and its views.
"use strict";

const PAUSE = 10000; // milliseconds between two looks at the views of a run that goes on
let details = {}; // of which run in which state the views are, their text, and when they were asked for

// What matters first: of a private run ε, of an asynchronous one its time and staleness, and then what every run has.
function tilesOf(run, views, curves) {
  const last = key => curves ? column(curves, key).findLast(value => value !== null) : undefined;
  const [, epsilon, delta] = /^(?:simulated )?epsilon (\S+) with (delta [^\s,]+)/.exec(views?.guarantee ?? "") ?? [];
  const [staleness, simulated] = [last("staleness_mean"), last("simulated_seconds")];
  // The wall time beside it is real time too.
  const timeName = hasExternalClients(run) ? "time in rounds" : nameTime([run]);
  const time = simulated !== undefined ? [[duration(simulated), timeName]] : [];
  const tiles = [
    ...epsilon ? [[`ε ${epsilon}`, `with ${delta}${/^simulated|from the seed/.test(views.guarantee) ? "; simulated" : ""}`]] : [],
    ...staleness !== undefined ? [...time, [digits(staleness), "mean staleness of the latest updates"]] : [],
    ...run.state === "diverged" ? [["–", "no result, because it diverged"]] : listResultTiles(run),
    ...staleness === undefined ? time : [],
    [bytes(run.bytes), "total traffic"], [duration(run.wall_seconds), "wall time"],
  ];
  const boxes = tiles.map(([value, name]) => element("div", "", {}, element("b", value), element("span", name)));
  return element("div", "", { class: "tiles" }, ...boxes);
}

function listResultTiles(run) {
  const { results } = summariseRun(run, experiments.rows[run.group]).numbers;
  // Only the last round of an estimated column is scored, and a cost has no such part.
  const describe = ({ measure, title }) => run.estimated?.includes(measure) || measure.includes(":") ? title : `${title}, last quarter`;
  const own = results.find(result => result.measure === run.measure && !result.measure.includes(":"));
  const final = own && run.final !== null ? [[formatResult(run.final, own), `${run.final_hash ? "final" : "latest"} ${own.title}`]] : [];
  const scored = results.filter(({ mean }) => Number.isFinite(mean));
  return [...final, ...scored.map(result => [formatResult(result.mean, result), describe(result)])];
}

function showHeading(run) {
  const [name, state, report, hash] = ["h2", ".state", "a", "details"].map(part => document.querySelector(`#title ${part}`));
  write(name, nameArm(run));
  write(state, stateOf(run));
  state.className = `state ${run.state}`;
  report.hidden = hash.hidden = !run.final_hash;
  report.href = `v1/experiments/${run.id}/report`;
  write(hash.lastChild, run.final_hash ?? "");
}

// A plain link would not send the token.
document.querySelector("#title a").addEventListener("click", event => {
  event.preventDefault();
  download(`/${shown.value}/report`, "report.html").catch(tell);
});

function fillRunMenu(wanted) {
  const names = runNames(arms(wanted));
  const key = JSON.stringify([wanted.map(run => run.id), names]);
  if (shown.dataset.key !== key) {
    const before = view.run || shown.value;
    shown.replaceChildren(...wanted.map((run, i) => element("option", names[i], { value: run.id })));
    shown.value = wanted.some(run => run.id === before) ? before : wanted[0]?.id;
    shown.dataset.key = key;
  }
}

// One of the chosen runs is shown with its clients, data, links and times.
async function showDetails(wanted) {
  fillRunMenu(wanted);
  document.getElementById("details").hidden = wanted.length === 0;
  document.getElementById("details").classList.toggle("one-run", wanted.length === 1);
  // The warnings of a single experiment belong above its curves. A comparison has them with its table.
  const warnings = document.getElementById("warnings");
  warnings.hidden = arms(wanted).length !== 1 || Boolean(findComparedStudy());
  const run = runs.get(shown.value);
  const title = document.getElementById("title");
  title.hidden = wanted.length !== 1;
  if (!run)
    return;
  showHeading(run);
  if (details.id !== run.id) {
    warnings.replaceChildren();
    write(title.querySelector("p"), "");
  }

  const before = details.id === run.id ? details : {};
  // A run that was extended is complete again, with other results.
  const state = `${run.state} ${run.rounds} ${run.final_hash}`;
  const isSame = before.state === state;
  // A run that goes on has new views now and then, and a request that failed is made again.
  if (isSame && (before.text && run.state !== "running" || Date.now() - before.at < PAUSE))
    return;
  details = { id: run.id, state, text: isSame ? before.text : "", at: Date.now() };
  const text = await (await ask(`/${run.id}/details`)).text();
  const place = document.getElementById("run");
  // Where a table is open or something has the focus, somebody uses it.
  const isUsed = place.contains(document.activeElement) || place.querySelector("details[open]");
  if (details.id !== run.id || details.state !== state || isSame && (text === before.text || isUsed))
    return;
  details.text = text;
  const inputs = before.text ? [...place.querySelectorAll("input[type=range], input:checked")].map(({ name, value }) => [name, value]) : [];
  const found = JSON.parse(text);
  write(title.querySelector("p"), found.subtitle ?? "");
  warnings.replaceChildren(...listFindings(found.findings.filter(({ severity }) => severity !== "advice")));
  showRun(place, run, found);
  place.prepend(tilesOf(runs.get(run.id) ?? run, found.views, curves.get(run.id)));
  place.append(element("section", "", { "aria-labelledby": "configuration-heading" },
    element("h2", "Configuration", { id: "configuration-heading" }), ...configurationOf(found.configuration)));
  inputs.forEach(([name, value]) => choose(place, name, value));
}

// Chooses again in new views what was chosen in those before.
function choose(place, name, value) {
  const input = [...place.querySelectorAll("input")]
    .find(input => input.name === name && (input.type === "range" || input.value === value));
  if (input?.type === "radio")
    input.click();
  else if (input) {
    input.value = value;
    input.dispatchEvent(new Event("input"));
  }
}
