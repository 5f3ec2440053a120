// Requests to the server of the page. The first ones leave at once, so that it works on them while the browser reads the scripts below.
"use strict";

const asked = new Set(chosen); // ids of runs that are listed however old they are
const MOST = 50; // ids in one address, of which servers and proxies take 8 KB
const PATIENCE = 60000; // milliseconds for an answer: a connection may have died without a word
const ALL_RUNS = 1000000000;
const FIRST_LISTED = view.study && view.study !== "." ? ALL_RUNS : 500; // a linked study may be older than the newest runs

const AWAY = "Starling is not responding, so the data may be out of date. The dashboard reconnects automatically.";

// A token is kept by this tab alone, and never sent but to the address of this page. An error has the reply's status, or else isAway.
async function request(path, options = {}) {
  const token = sessionStorage.getItem("token");
  const headers = new Headers({ ...options.headers, ...token ? { Authorization: `Bearer ${token}` } : {} });
  const reply = await fetch(`v1/experiments${path}`, { ...options, headers }).catch(() => {
    throw Object.assign(new Error(AWAY), { isAway: true });
  });
  if (reply.ok || reply.status === 304)
    return reply;

  // Only a proxy answers without problem details.
  const problem = await reply.json().catch(() => null);
  const message = problem?.detail ?? `Cannot reach Starling: a proxy returned ${`${reply.status} ${reply.statusText}`.trim()}.`;
  throw Object.assign(new Error(message), { status: reply.status, isAway: !problem && reply.status >= 502 });
}

function post(path, body = {}) {
  return request(path, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
}

// What is soon there, or not at all.
function ask(path, headers = {}, patience = PATIENCE) {
  return request(path, { headers, signal: AbortSignal.timeout(patience) });
}

// The list of the newest runs and those asked for; status 304 where it still is the known one, which its tag names.
function requestList(length, known = "", patience = PATIENCE) {
  const wanted = asked.size > MOST ? [`count=${ALL_RUNS}`] : [`count=${length}`, ...[...asked].map(id => `run=${encodeURIComponent(id)}`)];
  return ask(`/newest?${wanted.join("&")}`, known ? { "If-None-Match": known } : {}, patience);
}

// Curves of runs, each from a round on: [id, round].
async function requestCurves(wanted) {
  return (await ask(`/curves?${wanted.map(([id, round]) => `run=${id}:${round}`).join("&")}`)).json();
}

const first = { list: requestList(FIRST_LISTED), curves: chosen.size > 0 ? requestCurves([...chosen].slice(0, MOST).map(id => [id, 1])) : null };
