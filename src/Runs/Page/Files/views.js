// What one run shows beside its curves. A view without content says why, below the others.
"use strict";

const VIEWS = [
  { key: "graph", title: "Topology", make: graphView, leads: () => true },
  { key: "clients", title: "Clients", make: clientTableView, leads: hasClientResults },
  { key: "participation", title: "Participation", make: participationView },
  { key: "labels", title: "Label distribution per client", make: labelsView },
  { key: "accuracy", title: "Accuracy per client", make: accuracyView },
  { key: "timeline", title: "Timeline of a round", make: timelineView },
  { key: "traffic", title: "Communication", make: trafficView },
];

// Without results, a table of clients would only push the curves off the first screen.
function hasClientResults({ graph, accuracies }) {
  return Boolean(graph) || accuracies.length > 0;
}

function listFindings(findings) {
  const items = findings.map(({ severity, text }) => element("li", "", { "data-severity": severity }, ...markCode(text)));
  return items.length === 0 ? [] : [element("ul", "", { class: "observations" }, ...items)];
}

// details: { findings, views }; views is null in the first seconds of a run.
function showRun(parent, run, { findings, views }) {
  const leading = element("div", "", { class: "leading-views" });
  const grid = element("div", "", { class: "views" });
  const isOver = run.state === "complete" || !views;
  parent.replaceChildren(
    ...views?.guarantee ? [element("p", `Differential privacy: ${views.guarantee}.`)] : [],
    ...listFindings(findings), ...isOver ? [] : [element("p", `After round ${count(views.participation.taken.columns)}:`)], leading, grid);
  if (!views) {
    grid.append(element("p", run.state === "complete"
      ? "This run is from an earlier version of Starling, which did not write views.json."
      : ["queued", "running"].includes(run.state)
      ? "Client participation, data, links and timing appear here a few seconds after the run starts."
      : "The run ended before any client participation, data, links or timing were recorded."));
    return;
  }

  // What there is nothing of is said below the others, to whoever misses it.
  const member = views.is_decentralised ? "node" : "client";
  const all = VIEWS.map(view => ({ ...view, made: view.make(run, views, member) })).filter(view => view.made !== null);
  for (const { key, title, made, leads } of all.filter(({ made }) => typeof made !== "string")) {
    (leads?.(views) ? leading : grid).append(element("section", "", { class: "view", "aria-labelledby": `view-${key}`, "data-view": key },
      element("h3", title, { id: `view-${key}` }), ...made));
  }

  const lacking = all.filter(({ made }) => typeof made === "string");
  if (lacking.length > 0) {
    parent.append(element("details", "", { class: "lacking" }, element("summary", `Not shown: ${lacking.map(({ title }) => title.toLowerCase()).join(", ")}`),
      element("ul", "", {}, ...lacking.map(({ key, title, made }) => element("li", `${title}: ${made}`, { "data-view": key })))));
  }
}
