// The editor in which a server's user writes, checks and starts an experiment.
"use strict";

const [submission, plan, examples, copied, restore, attachments] =
  ["submission", "plan", "example", "copied", "restore", "attachments"].map(id => document.getElementById(id));
const text = submission.elements.experiment;
const attached = new Map(); // name → a file, or the id of the experiment from which the server copies it
let maxAttachmentBytes = 0;
let edition = 0; // counts the changes, so that an answer about an earlier text is discarded

function showPlan(...messages) {
  plan.replaceChildren(...messages.map(message => element("p", "", {}, ...markCode(message))));
}

// The draft outlasts a reload of this tab.
function takeEdit() {
  edition++;
  showPlan();
  sessionStorage.setItem("draft", text.value);
  restore.hidden = !sessionStorage.getItem("replaced");
  attachments.replaceChildren(...[...attached.keys()].map(name => {
    const remove = element("button", "Remove", { type: "button", "aria-label": `Remove ${name}` });
    remove.addEventListener("click", () => {
      attached.delete(name);
      takeEdit();
    });
    return element("li", "", {}, element("code", `inputs/${name}`), " ", remove);
  }));
}

// What the user has typed can be restored, however many examples follow it.
function replaceText(replacement, origin = "") {
  if (text.value && text.value !== sessionStorage.getItem("loaded"))
    sessionStorage.setItem("replaced", text.value);
  text.value = replacement;
  sessionStorage.setItem("loaded", text.value);
  copied.replaceChildren(...markCode(origin));
  takeEdit();
}

async function copyRun(run) {
  const { submitted } = await (await ask(`/${run.id}/details`)).json();
  submitted.inputs.forEach(name => attached.set(name, run.id));
  const code = submitted.plug_in ? ` It came with the code of ${submitted.plug_in}, so start it with \`starling submit\`.` : "";
  replaceText(submitted.text, `This is a copy of ${run.id}.${code}`);
  examples.selectedIndex = -1;
  document.getElementById("new").open = true;
  text.setSelectionRange(0, 0);
  text.focus();
}

// The editor begins with an example that explains what there is, once somebody opens it.
document.getElementById("new").addEventListener("toggle", async () => {
  if (examples.options.length > 0)
    return;
  const all = await (await fetch("examples.json")).json();
  const names = Object.keys(all).sort((a, b) => b.includes(",") - a.includes(",") || (a < b ? -1 : 1));
  examples.replaceChildren(...names.map(name => element("option", name)));
  examples.addEventListener("change", () => replaceText(all[examples.value]));
  if (text.value)
    examples.selectedIndex = -1;
  else
    replaceText(all[examples.value]);
});

// As ResolvedFile.SimplifyName, whose result an error about a path suggests.
function simplifyName(name) {
  const [, stem, extension = ""] = /^(.*?)(\.[^.]*)?$/.exec(name);
  const simplify = part => part.replace(/[^\w.-]|\.(?=\.|$)/g, "-");
  const plain = simplify(stem).replace(/^[._-]+|[._-]+$/g, "");
  return (plain.length === 0 || plain.length > 100 ? "file" : plain) + simplify(extension);
}

// The experiment file, and beside it the files that it names inputs/NAME.
async function takeFiles(files) {
  const errors = [];
  for (const file of files) {
    const name = simplifyName(file.name);
    const others = [...attached].reduce((sum, [other, { size = 0 }]) => sum + (other === name ? 0 : size), 0);
    if (others + file.size > maxAttachmentBytes)
      errors.push(`${file.name} was not attached: this page sends at most ${bytes(maxAttachmentBytes)}. Use \`starling submit\`.`);
    else if ((attached.get(name)?.name ?? file.name) !== file.name)
      errors.push(`${file.name} was not attached: ${attached.get(name).name} already has the name inputs/${name}. Rename one of them.`);
    else if (/\.ya?ml$/.test(name))
      replaceText(await file.text());
    else
      attached.set(name, file);
  }

  // Otherwise, choosing the same file again would not be a change.
  submission.elements.files.value = "";
  takeEdit();
  showPlan(...errors);
}

function readAttachment([name, file]) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve({ name, content: reader.result.split(",")[1] ?? "" });
    reader.onerror = () => reject(new Error(`${file.name} has changed or moved since you attached it. Choose it again.`));
    reader.readAsDataURL(file);
  });
}

async function createSubmission() {
  const { stored = [], own = [] } = Object.groupBy(attached, ([, file]) => file instanceof File ? "own" : "stored");
  return {
    experiment: text.value,
    stored_inputs: stored.map(([name, experiment]) => ({ name, experiment })),
    attachments: await Promise.all(own.map(readAttachment)),
  };
}

// A fault that names a line is a button that goes there.
function faultOf(message) {
  const line = Number(/^(?:[^:\s]*:)?(\d+): /.exec(message)?.[1]);
  if (!line)
    return element("li", "", {}, ...markCode(message));
  const button = element("button", "", { type: "button" }, ...markCode(message));
  button.addEventListener("click", () => {
    const start = text.value.split("\n").slice(0, line - 1).join("\n").length + (line > 1 ? 1 : 0);
    const end = text.value.indexOf("\n", start);
    text.focus();
    text.setSelectionRange(start, end < 0 ? text.value.length : end);
  });
  return element("li", "", {}, button);
}

// Without an answer, only the list can tell whether the experiment was stored.
async function startExperiment(checked) {
  const known = new Set(runs.keys());
  showPlan("Submitting the experiment …");
  try {
    selectWhenListed((await (await post("", checked)).json()).id);
    showPlan("The experiment was submitted and appears in the list.");
  } catch (fault) {
    showPlan(fault.isAway ? "The connection was lost. Waiting to see whether the experiment was stored …" : fault.message);
    if (!fault.isAway)
      return;
    // The first list may have left before the experiment was stored.
    for (let lists = 0; lists < 2; lists++)
      await new Promise(wake => addEventListener("listed", wake, { once: true }));
    const added = [...runs.keys()].filter(id => !known.has(id));
    showPlan(added.length === 0
      ? "The connection was lost, and the experiment is not in the list. Click Check to try again."
      : `The connection was lost, but the list now has ${added.join(", ")}. If that is your experiment, do not start it again.`);
  }
}

async function checkExperiment() {
  const checked = await createSubmission();
  const { faults, lines } = await (await post("/plan", checked)).json();
  if (faults.length > 0)
    return [element("p", "Fix these errors before you start the experiment:"), element("ul", "", {}, ...faults.map(faultOf))];
  const start = element("button", "Start", { type: "button" });
  start.addEventListener("click", () => startExperiment(checked));
  return [table(["plan", ""], lines.map(([name, value]) => [name, element("td", value)])), start];
}

submission.addEventListener("submit", async event => {
  event.preventDefault();
  const checkedEdition = ++edition;
  showPlan("Validating the experiment and its data …");
  const answer = await checkExperiment().catch(fault => {
    const output = element("p");
    reportFailure(output, fault);
    return [output];
  });
  if (edition !== checkedEdition)
    return;
  plan.replaceChildren(...answer);
  plan.querySelector(":scope > button")?.focus();
});
text.value = sessionStorage.getItem("draft") ?? "";
restore.hidden = !sessionStorage.getItem("replaced");
text.addEventListener("input", takeEdit);
restore.addEventListener("click", () => {
  const draft = sessionStorage.getItem("replaced");
  sessionStorage.removeItem("replaced");
  replaceText(draft);
  sessionStorage.removeItem("loaded");
  examples.selectedIndex = -1;
});
submission.elements.files.addEventListener("change", event => takeFiles([...event.target.files]));
submission.addEventListener("dragover", event => event.preventDefault());
submission.addEventListener("drop", event => {
  event.preventDefault();
  takeFiles([...event.dataTransfer.files]);
});
