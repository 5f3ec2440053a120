// What only a server does: it takes experiments, stops them, takes them up again, and gives their files.
"use strict";

const submission = document.getElementById("submission");
const [text, plan] = [submission.elements.experiment, document.getElementById("plan")];

const ACTIONS = [
  { name: "Cancel", states: ["queued", "running"], work: run => post(`/${run.id}/cancel`) },
  { name: "Resume", states: ["cancelled", "failed"], work: run => post(`/${run.id}/resume`) },
  { name: "Download", states: ["complete", "cancelled", "failed", "diverged"], needsRound: true, work: run => download(run) },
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
  place.replaceChildren(...ACTIONS.flatMap(({ name, states, needsRound, maxRuns, work }) => {
    const some = runs.filter(run => states.includes(run.state) && (!needsRound || run.rounds_done > 0)).slice(0, maxRuns);
    if (some.length === 0)
      return [];
    const button = element("button", some.length > 1 ? `${name} ${some.length}` : name, { type: "button", "aria-label": `${name} ${runs[0].name}` });
    button.addEventListener("click", () => Promise.all(some.map(work)).then(() => "", fault => fault.message).then(text => said.textContent = text));
    return [button];
  }), said);
  row.querySelector("label").after(place);
}

async function download(run) {
  const isIncomplete = run.state !== "complete";
  const address = URL.createObjectURL(await (await request(`/${run.id}/archive?allow_incomplete=${isIncomplete}`)).blob());
  element("a", "", { href: address, download: `${run.id}${isIncomplete ? "-incomplete" : ""}.zip` }).click();
  setTimeout(() => URL.revokeObjectURL(address), 60000);
}

async function copyRun(run) {
  const { submitted } = await (await ask(`/${run.id}/details`)).json();
  text.value = submitted.text;
  attached.clear();
  submission.elements.files.value = "";
  const inputs = submitted.inputs.length > 0 ? ` Attach its files again: ${submitted.inputs.join(", ")}.` : "";
  document.getElementById("copied").textContent = `This is a copy of ${run.id}.${inputs}`;
  plan.replaceChildren();
  examples.selectedIndex = -1;
  document.getElementById("new").open = true;
  text.setSelectionRange(0, 0);
  text.focus();
}

// The editor begins with an example that explains what there is, once somebody opens it.
const examples = document.getElementById("example");
document.getElementById("new").addEventListener("toggle", async () => {
  if (examples.options.length > 0)
    return;
  const all = await (await fetch("examples.json")).json();
  const names = Object.keys(all).sort((a, b) => b.includes(",") - a.includes(",") || (a < b ? -1 : 1));
  examples.replaceChildren(...names.map(name => element("option", name)));
  const take = () => {
    text.value = all[examples.value];
    document.getElementById("copied").textContent = "";
    plan.replaceChildren();
  };
  examples.addEventListener("change", take);
  if (text.value)
    examples.selectedIndex = -1;
  else
    take();
});

// The experiment file, and beside it the files that it names inputs/NAME.
async function takeFiles(files) {
  for (const file of files) {
    if (/\.ya?ml$/.test(file.name))
      text.value = await file.text();
    else
      attached.set(file.name, file);
  }

  plan.replaceChildren(...attached.size > 0 ? [element("p", `Attached: ${[...attached.keys()].map(name => `inputs/${name}`).join(", ")}.`)] : []);
}

const attached = new Map(); // name → file

async function body() {
  const attachments = await Promise.all([...attached].map(async ([name, file]) => {
    const letters = Array.from(new Uint8Array(await file.arrayBuffer()), code => String.fromCharCode(code));
    return { name, content: btoa(letters.join("")) };
  }));
  return { experiment: text.value, attachments };
}

// A fault that names a line is a button that goes there.
function faultOf(message) {
  const line = Number(/^(?:[^:\s]*:)?(\d+): /.exec(message)?.[1]);
  if (!line)
    return element("li", message);
  const button = element("button", message, { type: "button" });
  button.addEventListener("click", () => {
    const start = text.value.split("\n").slice(0, line - 1).join("\n").length + (line > 1 ? 1 : 0);
    const end = text.value.indexOf("\n", start);
    text.focus();
    text.setSelectionRange(start, end < 0 ? text.value.length : end);
  });
  return element("li", "", {}, button);
}

submission.addEventListener("submit", async event => {
  event.preventDefault();
  plan.replaceChildren(element("p", "Validating the experiment and its data …"));
  try {
    const checked = await body();
    const { faults, lines } = await (await post("/plan", checked)).json();
    if (faults.length > 0) {
      plan.replaceChildren(element("p", "Fix these errors before you start the experiment:"), element("ul", "", {}, ...faults.map(faultOf)));
      return;
    }

    const start = element("button", "Start", { type: "button" });
    start.addEventListener("click", async () => {
      start.disabled = true;
      const said = await post("", checked).then(async reply => {
        attached.clear();
        selectWhenListed((await reply.json()).id);
        return "The experiment was submitted and appears in the list.";
      }, fault => fault.message);
      plan.replaceChildren(element("p", said));
    });
    plan.replaceChildren(table(["plan", ""], lines.map(([name, value]) => [name, element("td", value)])), start);
    start.focus();
  } catch (fault) {
    plan.replaceChildren(element("p", fault.message));
  }
});
// What was checked is not what stands there now.
text.addEventListener("input", () => plan.replaceChildren());
submission.elements.files.addEventListener("change", event => takeFiles(event.target.files));
submission.addEventListener("dragover", event => event.preventDefault());
submission.addEventListener("drop", event => {
  event.preventDefault();
  takeFiles(event.dataTransfer.files);
});
