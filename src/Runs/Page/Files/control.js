// What only a server does: it stops experiments, takes them up again, and gives their files.
"use strict";

const ACTIONS = [
  { name: "Cancel", states: ["queued", "running"], confirms: confirmCancelling, work: run => post(`/${run.id}/cancel`) },
  { name: "Resume", states: ["cancelled", "failed"], work: run => post(`/${run.id}/resume`) },
  { name: "Download", states: ["complete", "cancelled", "failed", "diverged"], needsRound: true, work: downloadRun },
  { name: "Copy", states: ["queued", "running", "complete", "cancelled", "failed", "diverged"], maxRuns: 1, work: run => copyRun(run) },
];

// Buttons in the row of some runs, for those in whose state they can do something.
function showActions(row, runs) {
  const key = JSON.stringify(runs.map(run => [run.id, run.state]));
  if (document.getElementById("submit").hidden || row.dataset.actions === key)
    return;
  row.dataset.actions = key;
  const place = row.querySelector(".actions") ?? element("span", "", { class: "actions" });
  const said = element("output");
  place.replaceChildren(...ACTIONS.flatMap(({ name, states, needsRound, maxRuns, confirms, work }) => {
    const some = runs.filter(run => states.includes(run.state) && (!needsRound || run.rounds_done > 0)).slice(0, maxRuns);
    if (some.length === 0)
      return [];
    const button = element("button", some.length > 1 ? `${name} ${some.length}` : name, { type: "button", "aria-label": `${name} ${runs[0].name}` });
    button.addEventListener("click", () => {
      said.textContent = "";
      if (confirms?.(some) !== false)
        Promise.all(some.map(work)).catch(fault => reportFailure(said, fault));
    });
    return [button];
  }), said);
  row.querySelector("label").after(place);
}

// A row may have the runs of several people.
function confirmCancelling(runs) {
  const described = runs.map(run => `seed ${run.seed}${run.submitter ? ` by ${run.submitter}` : ""}`);
  return runs.length === 1 || confirm(`Cancel ${runs.length} runs of ${runs[0].name}?\n${described.join(", ")}`);
}

function reportFailure(output, fault) {
  output.textContent = fault.isAway ? "Starling is not responding." : fault.message;
  if (fault.isAway)
    addEventListener("listed", () => output.textContent = "", { once: true });
}

function downloadRun({ id, state }) {
  return download(`/${id}/archive?allow_incomplete=${state !== "complete"}`, `${id}${state === "complete" ? "" : "-incomplete"}.zip`);
}

async function download(path, name) {
  const file = await (await request(path)).blob();
  give(name, file, file.type);
}
