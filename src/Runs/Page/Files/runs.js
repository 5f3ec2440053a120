// The page over a folder of runs, or over those of a server: their list, as it changes, and what is chosen of it.
"use strict";

const runs = new Map(); // id → run, as the server lists it
const curves = new Map(); // id → columns of numbers, one entry per round
const PAUSE = 10000; // milliseconds between two looks at the views of a run that goes on
const [SHORTEST, LONGEST] = [500, 3000]; // milliseconds between two looks at the list
const USUAL = 10000; // milliseconds in which a server that has answered before does it again
const [shown, status, signIn, older, scope] = ["shown", "status", "sign-in", "older", "scope"].map(id => document.getElementById(id));
const list = new RunList(takeSelection, showActions);
const charts = new Curves(document.getElementById("curves"), placeByArm);
const siteTable = new SiteTable(document.getElementById("sites"));
const firstCurves = first.curves && takeCurves(first.curves).catch(tell);
let isFetching = false; // curves are on their way
let [total, listed] = [0, FIRST_LISTED]; // how many runs there are, and how many of the newest are listed
let look = () => {}; // asks for the list without waiting any longer
let started = ""; // the id of a run that this page has submitted, until it is listed
let details = {}; // of which run in which state the views are, their text, and when they were asked for

// The list of runs

function takeList(all) {
  const isFirst = runs.size === 0;
  const ids = new Set(all.map(run => run.id));
  const whole = new Set(arms([...runs.values()]).filter(group => counted(group).every(run => chosen.has(run.id))).map(([run]) => run.group));
  for (const id of [...runs.keys()].filter(id => !ids.has(id)))
    [runs, curves, chosen].forEach(kept => kept.delete(id));
  const before = new Map(runs);
  runs.clear();
  for (const run of all) {
    // A resumed run begins again at its last checkpoint.
    if (run.rounds_done < before.get(run.id)?.rounds_done)
      curves.delete(run.id);
    // Further seeds of what is ticked belong to it.
    if (!before.has(run.id) && whole.has(run.group))
      chosen.add(run.id);
    runs.set(run.id, run);
  }

  if (isFirst && all.length > 0)
    selectAtStart(all);
  selectStartedRun();
  followStudy();

  // The server reads the curves while the browser builds the list.
  update();
  showStudyMenu(scope);
  list.take(all);

  older.hidden = total <= runs.size;
  document.getElementById("content").hidden = false;
  say();
}

// Unless the URL selects something, the dashboard opens with the newest study, or the newest experiment with all its seeds.
function selectAtStart(all) {
  if (studies.has(view.study))
    return;
  isFollowingStudy = false;
  if ([...chosen].some(id => runs.has(id))) {
    view.study = view.base ? "" : findWholeStudy(chosen)?.id;
    return;
  }

  const newest = all.find(run => run.state !== "unreadable");
  view.study = newest?.study;
  isFollowingStudy = Boolean(view.study);
  if (newest)
    counted(all.filter(run => run.group === newest.group)).forEach(run => chosen.add(run.id));
}

function selectWhenListed(id) {
  started = id;
  selectStartedRun();
  look();
}

function selectStartedRun() {
  if (!runs.has(started))
    return;
  list.selectOnly([{ selectable: [runs.get(started)] }]);
  started = "";
}

function followStudy() {
  if (!isFollowingStudy || !studies.has(view.study))
    return;
  chosen.clear();
  selectStudyRuns(studies.get(view.study), runs).forEach(run => chosen.add(run.id));
}

function takeSelection() {
  isFollowingStudy = false;
  keep({ study: findWholeStudy(chosen)?.id, baseline: view.against ? view.baseline : "" });
  update();
}

function changeScope() {
  if (scope.value) {
    isFollowingStudy = true;
    keep({ study: scope.value, against: "", measure: "", baseline: "", base: "" });
    followStudy();
  }

  keep({ scope: scope.value });
  list.take([...runs.values()]);
  update();
}

function say(trouble = "") {
  const running = [...runs.values()].filter(run => run.state === "running").length;
  const these = total > runs.size ? `; of the ${count(runs.size)} listed` : "";
  const text = trouble || (runs.size === 0
    ? "No runs yet. A run appears here as soon as it starts."
    : `${count(total)} ${total === 1 ? "run" : "runs"}${these}, ${running} running. The dashboard updates automatically.`);
  if (status.textContent !== text)
    status.textContent = text;
}

// A connection that broke, or fell silent.
function isAway(fault) {
  return fault instanceof TypeError || fault.name === "TimeoutError";
}

// Where the server is away, the next look at the list says so.
function tell(fault) {
  if (!isAway(fault))
    say(fault.message);
}

// What is chosen

// By experiment. What the others are compared with comes first.
function chosenRuns() {
  const found = [...chosen].map(id => runs.get(id)).filter(Boolean).sort((a, b) => a.folder < b.folder ? -1 : 1);
  const order = findCommonStudy(found)?.runs ?? [];
  found.sort((a, b) => order.indexOf(a.id) - order.indexOf(b.id));
  return arms(found).sort(([a], [b]) => (b.group === view.base) - (a.group === view.base)).flat();
}

function lastRound(run) {
  return curves.get(run.id)?.round.at(-1) ?? 0;
}

// Adds the curves that a request brings; whether there were any.
async function takeCurves(coming) {
  const before = new Map(curves);
  const found = await coming;
  for (const [id, sent] of Object.entries(found)) {
    const [held, more] = [before.get(id), columnsOf(sent)];
    // A run that was resumed in the meantime begins again.
    if (curves.get(id) !== held)
      continue;
    const keys = held ? Object.keys({ ...held, ...more }) : [];
    curves.set(id, held ? Object.fromEntries(keys.map(key =>
      [key, key === "step" ? Math.max(held.step, more.step) : column(held, key).concat(column(more, key))])) : more);
  }

  return Object.keys(found).length > 0;
}

// Brings the curves of the chosen runs up to date.
async function fetchCurves() {
  // Whoever fetches goes on until nothing is missing.
  if (isFetching)
    return;
  isFetching = true;
  try {
    for (let isNew = true; isNew;) {
      const behind = chosenRuns().filter(run => lastRound(run) < run.rounds_done);
      isNew = false;
      for (let at = 0; at < behind.length; at += MOST)
        isNew = await takeCurves(requestCurves(behind.slice(at, at + MOST).map(run => [run.id, lastRound(run) + 1]))) || isNew;
    }
  } finally {
    isFetching = false;
  }
}

// Waits until the browser has painted what was changed; it paints nothing where nobody looks.
async function painted() {
  if (!document.hidden)
    await new Promise(requestAnimationFrame);
  await new Promise(wake => setTimeout(wake));
}

// A row has no room for the whole reason why a run has failed or is waiting.
function showMessages() {
  const messages = new Set(chosenRuns().filter(run => run.message).map(run => `${run.name}: ${run.message}`));
  write(document.getElementById("messages"), [...messages].join("\n"));
}

async function update() {
  showMessages();
  const isServer = !document.getElementById("submit").hidden;
  siteTable.setRuns(isServer ? chosenRuns() : []);
  await fetchCurves().catch(tell);
  // The choice may be another one by now.
  charts.draw(chosenRuns(), curves);
  list.showMarks(charts.places);
  showVerdict();
  await painted();
  askVerdict();
  await showDetails(chosenRuns().filter(run => curves.has(run.id))).catch(fault => {
    if (!details.text)
      document.getElementById("run").replaceChildren(element("p", fault.message));
    tell(fault);
  });
}

// One of the chosen runs is shown with its clients, data, links and times.
async function showDetails(wanted) {
  const names = runNames(arms(wanted));
  const key = JSON.stringify([wanted.map(run => run.id), names]);
  if (shown.dataset.key !== key) {
    const before = view.run || shown.value;
    shown.replaceChildren(...wanted.map((run, i) => element("option", names[i], { value: run.id })));
    shown.value = wanted.some(run => run.id === before) ? before : wanted[0]?.id;
    shown.dataset.key = key;
  }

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
  write(title.firstChild, run.name);
  if (details.id !== run.id) {
    warnings.replaceChildren();
    write(title.lastChild, "");
  }

  const before = details.id === run.id ? details : {};
  const isSame = before.state === run.state;
  // A run that goes on has new views now and then, and a request that failed is made again.
  if (isSame && (before.text && run.state !== "running" || Date.now() - before.at < PAUSE))
    return;
  details = { id: run.id, state: run.state, text: isSame ? before.text : "", at: Date.now() };
  const text = await (await ask(`/${run.id}/details`)).text();
  const place = document.getElementById("run");
  // Where a table is open or something has the focus, somebody uses it.
  const isUsed = place.contains(document.activeElement) || place.querySelector("details[open]");
  if (details.id !== run.id || details.state !== run.state || !curves.has(run.id) || isSame && (text === before.text || isUsed))
    return;
  details.text = text;
  const inputs = before.text ? [...place.querySelectorAll("input[type=range], input:checked")].map(({ name, value }) => [name, value]) : [];
  const found = JSON.parse(text);
  write(title.lastChild, found.subtitle ?? "");
  warnings.replaceChildren(...listFindings(found.findings.filter(({ severity }) => severity !== "advice")));
  showRun(place, run, found);
  place.prepend(tilesOf(run, found.views, curves.get(run.id)));
  place.append(element("section", "", { "aria-labelledby": "configuration-heading" },
    element("h2", "Configuration", { id: "configuration-heading" }), ...configurationOf(found.configuration)));
  inputs.forEach(([name, value]) => choose(place, name, value));
}

// Chooses again in new views what was chosen in those before.
function choose(place, name, value) {
  const input = [...place.querySelectorAll("input")].find(input => input.name === name && (input.type === "range" || input.value === value));
  if (input?.type === "radio")
    input.click();
  else if (input) {
    input.value = value;
    input.dispatchEvent(new Event("input"));
  }
}

// The list is asked for again and again, while somebody looks. A stream of changes would keep a connection open, of which browsers have six for
// all tabs where there is no TLS, and proxies hold streams back.
async function follow() {
  for (let [known, patience, coming] = ["", PATIENCE, first.list]; ; coming = requestList(listed, known, patience)) {
    const begin = performance.now();
    let trouble = "";
    try {
      const reply = await coming;
      const news = reply.status === 304 ? null : await reply.json();
      // What the page opens with is laid out once.
      await firstCurves;
      signIn.hidden = true;
      patience = USUAL;
      if (news) {
        document.getElementById("submit").hidden = !news.accepts;
        total = news.total;
        takeExperiments(news.keys);
        takeStudies(news.studies, news.runs);
        takeList(news.runs);
        known = reply.headers.get("ETag");
      }
    } catch (fault) {
      trouble = isAway(fault)
        ? "Starling is not responding, so the data may be out of date. The dashboard reconnects automatically."
        : fault.message;
      patience = Math.min(2 * patience, PATIENCE);
    }

    say(trouble);
    // Many runs take long to look through, and a run beside the page needs its processor.
    const pause = Math.min(Math.max(50 * (performance.now() - begin), SHORTEST), LONGEST);
    await new Promise(wake => {
      look = wake;
      setTimeout(wake, pause);
    });
    while (document.hidden)
      await new Promise(wake => document.addEventListener("visibilitychange", wake, { once: true }));
  }
}

// The list already shows the marks, so the charts come before their legend.
charts.place.after(charts.legend.place);
scope.addEventListener("change", changeScope);
shown.addEventListener("change", () => {
  keep({ run: shown.value });
  update();
});
older.addEventListener("click", () => {
  listed *= 4;
  look();
});
signIn.addEventListener("submit", event => {
  event.preventDefault();
  sessionStorage.setItem("token", signIn.elements.token.value.trim());
  signIn.reset();
  look();
});
setInterval(() => {
  if (document.hidden)
    return;
  list.show();
  update();
}, 15000);
follow();
