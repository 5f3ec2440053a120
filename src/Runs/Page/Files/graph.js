// Nodes without a server: their graph, coloured by their results or their main classes.
"use strict";

const MOST_LARGE = 60; // nodes that are drawn at full size
const MOST_NUMBERED = 144; // nodes that have their number in the picture
const GRAPH_WIDTH = 480;
const [BEST_COLOUR, WORST_COLOUR, UNSCORED_COLOUR] = ["#fff7ed", "#f97316", "#cbd5e1"]; // dark numbers are legible on all of them
const CLASS_COLOURS = ["#60a5fa", "#fb923c", "#4ade80", "#f87171", "#c084fc", "#fde047", "#f9a8d4", "#67e8f9", "#b8a07e", "#ffffff"];
const MAX_CLASSES_LISTED = 20;

function graphView(run, { graph, hierarchy, client_table: clientTable }) {
  if (hierarchy)
    return hierarchyView(hierarchy);
  if (!graph)
    return "This run has no graph: every client is connected to the server.";
  const hasCycle = graph.cycle?.graphs.length > 0;
  // One layout for all graphs of a sequence, so that the slider moves no node.
  const places = placeClients(graph, hasCycle ? graph.cycle.graphs.flat() : graph.edges);
  const picture = element("div");
  const caption = element("p");
  const slider = hasCycle ? createCycleSlider(graph.cycle, show) : null;
  const save = element("button", "SVG", { type: "button", class: "save", "aria-label": "Save the graph as SVG" });
  save.addEventListener("click", () => give("graph.svg", new XMLSerializer().serializeToString(picture.querySelector("svg")), "image/svg+xml"));
  const controls = [...graph.main_classes ? [createColourChoice(show)] : [], ...slider?.elements ?? []];
  show();
  return [save, ...controls.length > 0 ? [element("div", "", { class: "controls" }, ...controls)] : [], picture, caption];

  function show() {
    const colouring = view.colour && graph.main_classes ? colourByClass(graph.main_classes) : colourByResult(graph, clientTable);
    const edges = hasCycle ? graph.cycle.graphs[slider.readIndex()] : graph.edges;
    picture.replaceChildren(drawGraph(places, colouring, edges, hasCycle ? graph.cycle.is_directed : graph.is_directed));
    const structure = hasCycle ? describeCycle(graph.cycle) : describeFirstGraph(graph);
    caption.textContent = `${graph.nodes} nodes, coloured by ${colouring.caption} ${structure}`;
  }
}

// The layout is that of the graph before its clients were placed, so that a shuffled torus looks like any other.
function placeClients({ nodes, placement }, edges) {
  if (!placement)
    return placeNodes(nodes, edges);
  const nodeOf = [];
  placement.forEach((client, node) => nodeOf[client] = node);
  const places = placeNodes(nodes, edges.map(({ from, to }) => ({ from: nodeOf[from], to: nodeOf[to] })));
  return nodeOf.map(node => places[node]);
}

function createColourChoice(show) {
  const options = [element("option", "result", { value: "result" }), element("option", "main class", { value: "class" })];
  const choice = element("select", "", { name: "node-colours" }, ...options);
  choice.value = view.colour ? "class" : "result";
  choice.addEventListener("change", () => {
    keep({ colour: choice.value === "class" ? "class" : "" });
    show();
  });
  return element("label", "Colour by ", {}, choice);
}

function colourByResult(graph, clientTable) {
  const scale = createNodeScale(graph, clientTable);
  const { values, name, show, best, worst } = scale;
  return {
    caption: `${name} from ${show(best)} (light) to ${show(worst)} (dark).${values.includes(null) ? " Grey nodes were not evaluated." : ""}`,
    chooseColour: node => chooseNodeColour(scale, values[node]),
    describe: node => values[node] === null ? "not evaluated" : `${name} ${show(values[node])}`,
    drawLegend: (drawing, y) => drawColourBar(drawing, scale, y),
  };
}

function colourByClass(mainClasses) {
  const names = [...new Set(mainClasses)].filter(name => name !== null).sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  // The golden angle keeps further hues apart.
  const colours = new Map(names.map((name, i) => [name, CLASS_COLOURS[i] ?? `hsl(${Math.round(i * 137.5) % 360}, 55%, 72%)`]));
  const unknown = mainClasses.includes(null) ? " The labels of grey nodes are unknown." : "";
  return {
    caption: `the most frequent class in their training data.${unknown}`,
    chooseColour: node => colours.get(mainClasses[node]) ?? UNSCORED_COLOUR,
    describe: node => mainClasses[node] === null ? "labels unknown" : `main class ${mainClasses[node]}`,
    drawLegend: (drawing, y) => drawClassLegend(drawing, [...colours], y),
  };
}

function createNodeScale({ accuracies, distances }, clientTable) {
  const values = accuracies ?? distances;
  const sorted = values.filter(value => value !== null).sort((a, b) => a - b);
  if (accuracies)
    return { values, name: nameNodeAccuracy(clientTable), show: exactShare, best: sorted.at(-1), worst: sorted[0] };
  return { values, name: "distance from the mean model", show: digits, best: sorted[0], worst: sorted.at(-1) };
}

function chooseNodeColour({ best, worst }, value) {
  if (value === null)
    return UNSCORED_COLOUR;
  const strength = (value - best) / (worst - best || 1);
  const dark = rgb(WORST_COLOUR);
  return `rgb(${rgb(BEST_COLOUR).map((light, i) => Math.round(light + strength * (dark[i] - light))).join()})`;
}

function describeEdges(isDirected) {
  return `Thicker edges have more weight.${isDirected ? " Arrows point to the receiver." : ""}`;
}

function describeFirstGraph(graph) {
  if (graph.is_isolated)
    return "There are no edges, so every node trains alone.";
  const sentences = [];
  if (graph.edges.length > 0)
    sentences.push(describeEdges(graph.is_directed));
  else if (graph.is_fixed || graph.lambda < 1)
    sentences.push("There are too many edges to draw.");
  if (!graph.is_fixed)
    sentences.push("This is the first graph (the graph changes over time).");
  if (graph.resampled_gap !== undefined)
    sentences.push(`Spectral gap ${digits(graph.resampled_gap)} per gossip step.`);
  else if (graph.lambda < 1)
    sentences.push(`Spectral gap ${digits(1 - graph.lambda)}.`);
  else if (graph.is_fixed)
    sentences.push("The spectral gap is not defined for these weights.");
  return sentences.join(" ");
}

function describeCycle(cycle) {
  const sentences = [describeEdges(cycle.is_directed), `The gossip steps cycle through ${count(cycle.length)} graphs.`];
  if (cycle.graphs.length < cycle.length)
    sentences.push(`The sequence is too large to draw beyond graph ${count(cycle.graphs.length)}.`);
  if (cycle.spectral_gap !== null)
    sentences.push(`Spectral gap ${digits(cycle.spectral_gap)} per gossip step.`);
  return sentences.join(" ");
}

// Selects one graph of a sequence.
function createCycleSlider({ graphs, length }, show) {
  const slider = element("input", "", { type: "range", name: "graph", min: 1, max: graphs.length, value: 1 });
  const position = element("output", `1 of ${count(length)}`);
  slider.addEventListener("input", () => {
    position.textContent = `${count(slider.value)} of ${count(length)}`;
    show();
  });
  return { elements: [element("label", "Graph ", {}, slider), position], readIndex: () => slider.value - 1 };
}

// Colours and fonts are attributes, so that the saved file needs no style sheet.
function drawGraph(places, colouring, edges, isDirected) {
  const border = 16;
  const half = GRAPH_WIDTH / 2 - border;
  const top = places.reduce((least, [, y]) => Math.min(least, y), 0);
  const points = places.map(([x, y]) => [round(border + half * (x + 1)), round(border + half * (y - top))]);
  const bottom = 2 * border - 2 * half * top;
  const drawing = shape("svg", {
    viewBox: `0 0 ${GRAPH_WIDTH} ${Math.ceil(bottom + 48)}`, role: "img", class: "drawn graph",
    "aria-label": "The graph; the table of nodes has its numbers", "font-family": "Helvetica, Arial, sans-serif", "font-size": 13, "text-anchor": "middle",
  });
  drawEdges(drawing, points, edges, isDirected);
  drawNodes(drawing, points, colouring, findMaxRadius(points, edges));
  colouring.drawLegend(drawing, bottom + 10);
  return drawing;
}

function drawEdges(drawing, points, edges, isDirected) {
  const heaviest = Math.max(...edges.map(edge => edge.weight), 0);
  for (const { from, to, weight } of edges) {
    const [[x1, y1], [x2, y2]] = [points[from], points[to]];
    drawing.append(shape("line", { class: "link", x1, y1, x2, y2, stroke: SOFT, "stroke-width": 0.4 + 2 * weight / heaviest }));
    if (isDirected) {
      const [x, y, degrees] = [x1 + 0.7 * (x2 - x1), y1 + 0.7 * (y2 - y1), Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI];
      drawing.append(shape("path", { class: "arrow", d: "M4 0L-4 4V-4Z", fill: SOFT, transform: `translate(${x} ${y}) rotate(${degrees})` }));
    }
  }
}

// The nodes leave a part of a typical edge uncovered.
function findMaxRadius(points, edges) {
  const lengths = edges.map(({ from, to }) => Math.hypot(points[from][0] - points[to][0], points[from][1] - points[to][1]));
  return round(0.36 * (lengths.sort((a, b) => a - b)[lengths.length >> 1] ?? GRAPH_WIDTH));
}

function drawNodes(drawing, points, colouring, maxRadius) {
  const [numberedRadius, fontSize] = points.length <= MOST_LARGE && maxRadius >= 12 ? [12, 13] : [7, 8];
  const isNumbered = points.length <= MOST_NUMBERED && maxRadius >= numberedRadius;
  const r = isNumbered ? numberedRadius : Math.max(2, Math.min(5, 0.8 * maxRadius));
  // On a crowded circle, outlines would hide the colours.
  const stroke = points.length <= MAX_PLACED ? SOFT : "none";
  points.forEach(([cx, cy], node) => {
    const title = shape("title", {}, `node ${node}: ${colouring.describe(node)}`);
    drawing.append(shape("circle", { cx, cy, r, fill: colouring.chooseColour(node), stroke }, "", title));
    if (isNumbered)
      drawing.append(shape("text", { class: "number", x: cx, y: round(cy + 0.35 * fontSize), fill: INK, "font-size": fontSize }, String(node)));
  });
}

// Two rows. Pointing at a node shows the whole name of its class.
function drawClassLegend(drawing, colours, top) {
  if (colours.length > MAX_CLASSES_LISTED) {
    drawing.append(shape("text", { x: GRAPH_WIDTH / 2, y: top + 11 }, `${colours.length} main classes`));
    return;
  }

  const columns = Math.ceil(colours.length / 2);
  const width = Math.min(120, GRAPH_WIDTH / columns);
  const letters = Math.floor((width - 20) / 7);
  colours.forEach(([name, fill], i) => {
    const x = (GRAPH_WIDTH - columns * width) / 2 + (i % columns) * width;
    const y = top + 19 * Math.floor(i / columns);
    drawing.append(
      shape("rect", { x, y, width: 12, height: 12, fill, stroke: SOFT }),
      shape("text", { x: x + 16, y: y + 11, "text-anchor": "start" }, name.length > letters ? `${name.slice(0, letters - 1)}…` : name));
  });
}

function drawColourBar(drawing, { name, show, best, worst }, y) {
  const middle = GRAPH_WIDTH / 2;
  const stops = [BEST_COLOUR, WORST_COLOUR].map((colour, offset) => shape("stop", { offset, "stop-color": colour }));
  drawing.append(
    shape("linearGradient", { id: "node-colours" }, "", ...stops),
    shape("rect", { x: middle - 60, y, width: 120, height: 12, fill: "url(#node-colours)", stroke: SOFT }),
    shape("text", { x: middle - 68, y: y + 11, "text-anchor": "end" }, show(best)),
    shape("text", { x: middle + 68, y: y + 11, "text-anchor": "start" }, show(worst)),
    shape("text", { x: middle, y: y + 30 }, name));
}
