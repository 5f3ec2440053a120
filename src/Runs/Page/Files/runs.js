// The page over a folder of runs, or over those of a server: their list, as it changes, and what is chosen of it.
"use strict";

const runs = new Map(); // id → run, as the server lists it
const curves = new Map(); // id → columns of numbers, one entry per round
const [SHORTEST, LONGEST] = [500, 3000]; // milliseconds between two looks at the list
const USUAL = 10000; // milliseconds in which a server that has answered before does it again
const [shown, status, signIn, signOut, older, scope, content] =
  ["shown", "status", "sign-in", "sign-out", "older", "scope", "content"].map(id => document.getElementById(id));
const list = new RunList(takeSelection, showActions);
const charts = new Curves(document.getElementById("curves"), placeByArm, update);
const siteTable = new SiteTable(document.getElementById("sites"));
const firstCurves = first.curves && takeCurves(first.curves).catch(tell);
let isFetching = false; // curves are on their way
let [total, listed] = [0, FIRST_LISTED]; // how many runs there are, and how many of the newest are listed
let look = () => {}; // asks for the list without waiting any longer
let started = ""; // the id of a run that this page has submitted, until it is listed
const meanRequests = new Map(); // id of a mean → what it was computed from

// The list of runs

function takeList({ runs: all, keys, rows, studies: listedStudies }) {
  const isFirst = runs.size === 0;
  const ids = new Set(all.map(run => run.id));
  const isWhole = group => group.some(run => chosen.has(run.id)) && selectShown(group).every(run => chosen.has(run.id));
  const whole = new Set(arms([...runs.values()]).filter(isWhole).map(([run]) => run.group));
  const wasShown = new Set(selectShown([...runs.values()]).map(run => run.id));
  takeExperiments(keys, rows);
  takeStudies(listedStudies, all);
  for (const id of [...runs.keys()].filter(id => !ids.has(id)))
    [runs, curves, chosen].forEach(kept => kept.delete(id));
  const before = new Map(runs);
  runs.clear();
  for (const run of all) {
    // A resumed run begins again at its last checkpoint.
    if (run.rounds_done < before.get(run.id)?.rounds_done)
      curves.delete(run.id);
    // Further seeds of what is ticked belong to it, and a repeated seed takes the place of the earlier run.
    if (whole.has(run.group) && !wasShown.has(run.id) && selectShown([run]).length > 0)
      chosen.add(run.id);
    else if (whole.has(run.group) && wasShown.has(run.id) && selectShown([run]).length === 0)
      chosen.delete(run.id);
    runs.set(run.id, run);
  }

  if (isFirst && all.length > 0)
    selectAtStart(all);
  selectStartedRun();
  followStudy();
  keep({}, false);

  // The server reads the curves while the browser builds the list.
  update();
  showStudyMenu(scope);
  list.take(all);

  older.hidden = total <= runs.size;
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

  if (view.none)
    return;
  const newest = all.find(run => run.state !== "unreadable");
  view.study = newest?.study;
  isFollowingStudy = Boolean(view.study);
  if (newest)
    selectShown(all.filter(run => run.group === newest.group)).forEach(run => chosen.add(run.id));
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
  const baseline = view.against ? view.baseline : "";
  keep({ study: findWholeStudy(chosen)?.id, baseline, none: chosen.size === 0 ? "1" : "", zoom: "", hide: "" });
  update();
}

function changeScope() {
  if (scope.value) {
    isFollowingStudy = true;
    Object.assign(view, { study: scope.value, against: "", measure: "", baseline: "", base: "", none: "", zoom: "", hide: "" });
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

// Where the server is away, the next look at the list says so.
function tell(fault) {
  if (!fault.isAway)
    say(fault.message);
}

// What is chosen

// By experiment. What the others are compared with comes first.
function chosenRuns() {
  const found = [...chosen].map(id => runs.get(id)).filter(Boolean).sort((a, b) => a.folder < b.folder ? -1 : 1);
  const order = findCommonStudy(found)?.runs ?? [];
  found.sort((a, b) => order.indexOf(a.id) - order.indexOf(b.id));
  const isBaseline = run => findComparedStudy() ? run.name === view.baseline : run.group === view.base;
  return arms(found).sort(([a], [b]) => isBaseline(b) - isBaseline(a)).flat();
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

// Brings the mean curves of the chosen runs up to date.
async function fetchMeans() {
  const groups = arms(chosenRuns());
  const averaged = view.seeds === "single" ? [] : groups.map(selectAveraged);
  const bySeed = some => Object.fromEntries(some.map(run => [run.seed, run.id]));
  const wanted = view.seeds === "difference" && charts.hasDifference(groups)
    ? [["difference", { runs: bySeed(averaged[1]), minus: bySeed(averaged[0]) }]]
    : averaged.filter(some => some.length > 1).map(some => [some[0].group, { runs: bySeed(some) }]);
  const describe = body => JSON.stringify([body, Object.values({ ...body.minus, ...body.runs }).map(id => runs.get(id)?.final_hash)]);
  const outdated = wanted.filter(([id, body]) => meanRequests.get(id)?.key !== describe(body));
  if (outdated.length > 0) {
    const reply = post("/means", Object.fromEntries(outdated)).then(sent => sent.json());
    for (const [id, body] of outdated) {
      means.delete(id);
      meanRequests.set(id, { key: describe(body), reply });
    }
  }

  for (const [id] of wanted) {
    const { reply } = meanRequests.get(id) ?? {};
    const found = await reply?.catch(fault => {
      meanRequests.delete(id);
      tell(fault);
    });
    if (found && meanRequests.get(id)?.reply === reply)
      means.set(id, found[id]);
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
  await Promise.all([fetchCurves().catch(tell), fetchMeans()]);
  // The choice may be another one by now.
  charts.draw(chosenRuns(), curves);
  list.showMarks(charts.places);
  await painted();
  showVerdict();
  askVerdict();
  await showDetails(chosenRuns().filter(run => run.state !== "unreadable")).catch(fault => {
    if (!details.text)
      document.getElementById("run").replaceChildren(element("p", fault.message));
    tell(fault);
  });
}

function showAccess(isAdmitted) {
  signIn.hidden = isAdmitted;
  signOut.hidden = content.hidden = !isAdmitted;
}

// Results do not stay on the screen without a valid token, or once their directory is gone.
function explainListFault(fault) {
  if (fault.status === 404)
    content.hidden = true;
  if (fault.status !== 401 && fault.status !== 403)
    return fault.name === "TimeoutError" ? AWAY : fault.message;
  showAccess(false);
  if (!sessionStorage.getItem("token"))
    return "Open the address that Starling has printed, or enter a token.";
  return fault.status === 403
    ? "This token is not an administrator's. Enter another one."
    : "This token is not valid. It may be mistyped, expired or revoked, or from before a restart. Enter another one.";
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
      showAccess(true);
      patience = USUAL;
      if (news) {
        document.getElementById("submit").hidden = !news.accepts;
        total = news.total;
        maxAttachmentBytes = news.max_attachment_bytes;
        takeList(news);
        known = reply.headers.get("ETag");
      }

      dispatchEvent(new Event("listed"));
    } catch (fault) {
      trouble = explainListFault(fault);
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
signOut.addEventListener("click", () => {
  sessionStorage.removeItem("token");
  location.reload();
});
setInterval(() => {
  if (document.hidden || content.hidden)
    return;
  list.show();
  update();
}, 15000);
follow();
