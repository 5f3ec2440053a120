// The clients of a run: who took part, whose data have which labels, and how well the model does for each.
"use strict";

const ATTENDANCE = { taken: "participants", staleness: "staleness of updates" };

function participationView(run, { participation }, member) {
  if (!participation.staleness && participation.measured.every(rate => rate === 1))
    return `Every ${member} participated in every round.`;
  const place = element("div");
  const maps = { taken: participation.taken, staleness: participation.staleness };
  const show = kind => {
    const map = new HeatMap(maps[kind], {
      rows: member, columns: "round", marks: margin(participation),
      show: kind === "taken" ? value => maps[kind].rows_each * maps[kind].columns_each === 1 ? "participated" : `${share(value)} participated`
        : value => `staleness ${digits(value)}`,
      label: `Participation: ${member}s by round, ${ATTENDANCE[kind]}; the table of ${member}s has the shares`,
    });
    place.replaceChildren(map.root);
  };
  const choice = element("form");
  if (maps.staleness) {
    choice.append(element("fieldset", "", {}, element("legend", "Colour"), ...Object.keys(maps).map((kind, i) => {
      const box = element("input", "", { type: "radio", name: "colour", value: kind });
      box.checked = i === 0;
      return element("label", "", {}, box, ` ${ATTENDANCE[kind]}`);
    })));
    choice.addEventListener("change", event => show(event.target.value));
  }

  show("taken");
  return [
    choice, place,
    element("p", `The bars on the right show measured participation (the fraction of rounds), up to ${share(Math.max(...participation.measured))}.`
      + (participation.declared.some(value => value !== null) ? " The lines across them show the configured probability." : "")),
  ];
}

function labelsView(run, { data }, member) {
  if (!data.labels)
    return data.samples === null
      ? `The data of external ${member}s is not visible to the server.`
      : "The labels are continuous values, not classes.";
  const map = new HeatMap(data.labels, {
    rows: member, columns: "class", show: value => `${share(value)} of the training samples`,
    label: `Labels: ${member}s by class; the table below has the shares`, isSampled: data.has_sampled_labels,
  });
  const each = data.labels.rows_each;
  const rows = data.has_sampled_labels
    ? `One in every ${count(each)} ${member}s is shown. `
    : `Each row is the average of ${count(each)} ${member}s, which hides how much they differ. `;
  const [fewest, median, most] = data.samples;
  const classes = Array.from({ length: map.width }, (_, column) => span("class", ...map.ends("columns", column, column)));
  return [
    map.root,
    element("p", `${each > 1 ? rows : ""}Training samples per ${member}: median ${count(median)}, from ${count(fewest)} to ${count(most)}.`),
    numbers("Labels", () => table([member, ...classes], Array.from({ length: map.height }, (_, row) =>
      [range(...map.ends("rows", row, row)), ...classes.map((_, column) => cell(map.at(row, column) ?? 0, share))]))),
  ];
}

// An all-reduce or a random walk is decentralised too, but has one global model and no graph.
function nameEvaluatedModel({ model, samples }, graph) {
  if (!graph)
    return model === "own" ? "personal model" : "global model";
  return model === "own" || samples === "training" ? "own model" : "averaged model";
}

// The histogram is for accuracies that the table of clients does not list.
function accuracyView(run, { accuracies, graph, clients, client_table: clientTable }, member) {
  if (accuracies.length === 0) {
    return `No accuracy was measured on each ${member}'s data. Set evaluation.per_client to evaluate `
      + `${graph ? "each node's own model" : "the global model"}, or evaluation.personalised for personal models.`;
  }

  if (clientTable?.rows.length === clients)
    return null;
  const bars = 20;
  const name = kind => `${nameEvaluatedModel(kind, graph)}, ${kind.samples} data of each ${member}`;
  const most = Math.max(...accuracies.flatMap(kind => kind.histogram));
  const drawing = shape("svg", {
    viewBox: `0 0 ${bars} ${most}`, preserveAspectRatio: "none", role: "img", class: "histogram",
    "aria-label": `${member}s by accuracy; the table below has the numbers`,
  });
  const broad = 0.9 / accuracies.length;
  accuracies.forEach((kind, i) => kind.histogram.forEach((clients, bar) =>
    drawing.append(shape("rect", { class: `f${i}`, x: bar + i * broad, width: broad, y: most - clients, height: clients }))));
  const marks = element("div", "", { class: "marks" }, ...[0, 25, 50, 75, 100].map(mark => element("span", percent(mark))));
  return [
    element("p", `Number of ${member}s by accuracy (tallest bar: ${most}):`), drawing, marks,
    element("ul", "", { class: "key" }, ...accuracies.map((kind, i) => element("li", "", {}, element("i", "", { class: `b${i}` }),
      `${name(kind)}: mean ${share(kind.mean)}, mean of the worst 10\u00a0% of the ${member}s ${share(kind.worst_decile)}`))),
    numbers("Accuracy", () => table(["accuracy", ...accuracies.map(name)], Array.from({ length: bars }, (_, bar) =>
      [`${5 * bar} to ${5 * bar + 5}\u00a0%`, ...accuracies.map(kind => cell(kind.histogram[bar], count))]))),
  ];
}
