// A sortable table with one row for each client or node. A column has a name, read(row) for its value, and show(value).
"use strict";

const MAX_CLIENT_ROWS = 200;
const LABEL_COLOUR = "59 130 246"; // visible in both themes

function clientTableView(run, views, member) {
  const rows = views.client_table ? listClientRows(views.client_table) : listEarlierClientRows(views);
  const columns = listClientColumns(views, member).filter(({ read }) => rows.some(row => (read(row) ?? null) !== null));
  if (columns.length === 1)
    return `An earlier version of Starling recorded this run. Its clients.csv lists the ${member}s.`;
  const place = element("div", "", { class: "wide unscrolled", tabindex: 0, role: "region", "aria-label": `Table of ${member}s` });
  place.append(createClientTable(columns, rows));
  for (const event of ["scroll", "focusin"])
    place.addEventListener(event, () => place.classList.remove("unscrolled"), { once: true });
  return [place, element("p", describeClientRows(views, rows.length, columns.find(one => one.isAccuracy), member))];
}

function listClientRows({ rows, labels }) {
  const shares = readLabelShares(labels);
  return rows.map((row, i) => ({ ...row, labels: shares[i] }));
}

// The views of earlier versions have the values of single clients only in small runs.
function listEarlierClientRows({ clients, data, participation: { taken, measured, declared } }) {
  const shares = readLabelShares(data.labels);
  return Array.from({ length: Math.min(clients, MAX_CLIENT_ROWS) }, (_, client) => ({
    ...clients === data.busiest.length ? data.busiest.find(busy => busy.client === client) : {},
    ...taken.rows_each === 1 ? { measured: measured[client], declared: declared[client] } : {},
    client,
    labels: shares[client],
  }));
}

// Returns the classes of each row of a heat map with their shares, the most frequent first.
function readLabelShares(labels) {
  if (labels?.rows_each !== 1)
    return [];
  const map = new HeatMap(labels, { rows: "client", columns: "class", show: share });
  return Array.from({ length: map.height }, (_, row) => {
    const classes = Array.from({ length: map.width }, (_, at) =>
      ({ at, name: range(...map.ends("columns", at, at)), part: map.at(row, at) ?? 0 }));
    return classes.some(({ part }) => part > 0) ? classes.sort((a, b) => b.part - a.part) : null;
  });
}

function nameNodeAccuracy(clientTable) {
  return clientTable?.estimates_nodes ? "estimated test accuracy" : "test accuracy";
}

function listClientColumns({ graph, accuracies, client_table: clientTable }, member) {
  const onOwnData = accuracies.map((kind, i) => ({
    name: `${nameEvaluatedModel(kind, graph)} on own ${kind.samples} data`,
    isPersonal: kind.model === "own",
    read: row => row.accuracies?.[i],
  }));
  const ofNodes = { name: nameNodeAccuracy(clientTable), read: row => graph?.accuracies?.[row.client] };
  return [
    { name: member, read: row => row.client, show: String },
    { name: "name", read: row => row.name, show: String },
    ...[ofNodes, ...onOwnData.sort((a, b) => b.isPersonal - a.isPersonal)].map(one => ({ ...one, isAccuracy: true, show: exactShare })),
    { name: "samples", read: row => row.samples, show: count },
    { name: "label shares, main classes", read: row => row.labels?.[0].at, createCell: drawLabelShares },
    { name: "distance from mean", read: row => graph?.distances[row.client], show: digits },
    { name: "participation", read: row => row.measured, show: share },
    { name: "configured probability", read: row => row.declared, show: share },
    { name: "bytes up", read: row => row.bytes_up, show: bytes },
    { name: "bytes down", read: row => row.bytes_down, show: bytes },
  ];
}

function drawLabelShares({ labels }) {
  if (!labels)
    return element("td");
  const main = labels.slice(0, 3).filter(({ part }) => part >= labels[0].part / 4);
  const title = main.map(({ name, part }) => `class ${name}: ${percent(Math.round(100 * part))}`).join(", ");
  // A canvas in each row would double the time that the page takes to open.
  const strip = element("i", "", { role: "img", "aria-label": title });
  const stops = [];
  for (const { at, part } of labels)
    stops[at] = `rgb(${LABEL_COLOUR} / ${part / labels[0].part}) 0 ${100 * (at + 1) / labels.length}%`;
  strip.style.backgroundImage = `linear-gradient(to right, ${stops.join()})`;
  return element("td", "", { class: "labels", title }, strip, main.map(({ name }) => name).join(", "));
}

function createClientTable(columns, rows) {
  const createCells = row => columns.slice(1).map(({ read, show, createCell }) => createCell?.(row) ?? cell(read(row), show));
  const made = table(columns.map(() => ""), rows.map(row => [String(row.client), ...createCells(row)]));
  const headings = [...made.tHead.rows[0].cells];
  const lines = new Map(rows.map((row, i) => [row, made.tBodies[0].rows[i]]));
  headings[Math.max(0, columns.findIndex(one => one.isAccuracy))].ariaSort = "ascending";
  columns.forEach(({ name, read }, i) => {
    const button = element("button", name, { type: "button" });
    headings[i].append(button);
    button.addEventListener("click", () => {
      const sign = headings[i].ariaSort === "ascending" ? -1 : 1;
      headings.forEach(heading => heading.ariaSort = null);
      headings[i].ariaSort = sign > 0 ? "ascending" : "descending";
      // Rows without a value stay last.
      const known = rows.filter(row => (read(row) ?? null) !== null).sort((a, b) => sign * compareValues(read(a), read(b)));
      made.tBodies[0].prepend(...known.map(row => lines.get(row)));
    });
  });
  return made;
}

function describeClientRows({ clients }, listed, ranking, member) {
  if (listed === clients)
    return "Click a heading to sort.";
  const some = `${listed} of ${count(clients)} ${member}s`;
  return ranking ? `These are the ${some} with the lowest measured accuracy (${ranking.name}).` : `These are the first ${some}.`;
}
