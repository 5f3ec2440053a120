// Nodes without a server: their graph, coloured by their results.
"use strict";

const MOST_NUMBERED = 60; // nodes that have their number in the picture
const GRAPH_WIDTH = 480;
const [BEST_COLOUR, WORST_COLOUR, UNSCORED_COLOUR] = ["#fff7ed", "#f97316", "#cbd5e1"]; // dark numbers are legible on all of them

function graphView(run, { graph, hierarchy, client_table: clientTable }) {
  if (hierarchy)
    return hierarchyView(hierarchy);
  if (!graph)
    return "This run has no graph: every client is connected to the server.";
  const hasCycle = graph.cycle?.graphs.length > 0;
  // One layout for all graphs of a sequence, so that the slider moves no node.
  const places = placeNodes(graph.nodes, hasCycle ? graph.cycle.graphs.flat() : graph.edges);
  const scale = createNodeScale(graph, clientTable);
  const draw = (edges, isDirected) => drawGraph(places, scale, edges, isDirected);
  const picture = element("div", "", {}, ...hasCycle ? drawCycle(graph, draw) : [draw(graph.edges, graph.is_directed)]);
  const save = element("button", "SVG", { type: "button", class: "save", "aria-label": "Save the graph as SVG" });
  save.addEventListener("click", () => give("graph.svg", new XMLSerializer().serializeToString(picture.querySelector("svg")), "image/svg+xml"));
  const sentences = [
    `${graph.nodes} nodes, coloured by ${scale.name} from ${scale.show(scale.best)} (light) to ${scale.show(scale.worst)} (dark).`,
    ...scale.values.includes(null) ? ["Grey nodes were not evaluated."] : [],
    hasCycle ? describeCycle(graph.cycle) : describeFirstGraph(graph),
  ];
  return [save, picture, element("p", sentences.join(" "))];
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
  const sentences = [];
  if (graph.edges.length > 0)
    sentences.push(describeEdges(graph.is_directed));
  else if (graph.is_fixed || graph.lambda < 1)
    sentences.push("There are too many edges to draw.");
  if (!graph.is_fixed)
    sentences.push("This is the first graph (the graph changes over time).");
  if (graph.lambda < 1)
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

// One graph of a sequence, and a slider that selects it.
function drawCycle(graph, draw) {
  const { graphs, length, is_directed: isDirected } = graph.cycle;
  const slider = element("input", "", { type: "range", name: "graph", min: 1, max: graphs.length, value: 1 });
  const position = element("output");
  const picture = element("div");
  const showSelected = () => {
    position.textContent = `${count(slider.value)} of ${count(length)}`;
    picture.replaceChildren(draw(graphs[slider.value - 1], isDirected));
  };
  slider.addEventListener("input", showSelected);
  showSelected();
  return [element("div", "", { class: "controls" }, element("label", "Graph ", {}, slider), position), picture];
}

// Colours and fonts are attributes, so that the saved file needs no style sheet.
function drawGraph(places, scale, edges, isDirected) {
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
  drawNodes(drawing, points, scale);
  drawColourBar(drawing, scale, bottom + 10);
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

function drawNodes(drawing, points, scale) {
  const isNumbered = points.length <= MOST_NUMBERED;
  // On a crowded circle, outlines would hide the colours.
  const stroke = points.length <= MAX_PLACED ? SOFT : "none";
  points.forEach(([cx, cy], node) => {
    const value = scale.values[node];
    const title = shape("title", {}, `node ${node}: ${value === null ? "not evaluated" : `${scale.name} ${scale.show(value)}`}`);
    drawing.append(shape("circle", { cx, cy, r: isNumbered ? 12 : 5, fill: chooseNodeColour(scale, value), stroke }, "", title));
    if (isNumbered)
      drawing.append(shape("text", { class: "number", x: cx, y: cy + 4.5, fill: INK }, String(node)));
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
