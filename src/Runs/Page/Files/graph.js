// Nodes without a server: their graph, and how far their models are apart.
"use strict";

const MOST_NUMBERED = 60; // nodes that have their number in the picture

function graphView(run, { graph, hierarchy }) {
  if (hierarchy)
    return hierarchyView(hierarchy);
  if (!graph)
    return "This run has no graph: every client is connected to the server.";
  const hasCycle = graph.cycle?.graphs.length > 0;
  const rows = () => graph.distances.map((distance, node) => [String(node), cell(distance, digits)]);
  return [
    ...hasCycle ? drawCycle(graph) : [drawGraph(graph, graph.edges, graph.is_directed)],
    element("p", `${graph.nodes} nodes. The distance from the centre shows how far a node's model is from the average model (L2 norm), `
      + `at most ${digits(Math.max(...graph.distances))}. ${hasCycle ? describeCycle(graph.cycle) : describeFirstGraph(graph)}`),
    numbers("Graph", () => table(["node", "distance from the mean"], rows())),
  ];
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
function drawCycle(graph) {
  const { graphs, length, is_directed: isDirected } = graph.cycle;
  const slider = element("input", "", { type: "range", name: "graph", min: 1, max: graphs.length, value: 1 });
  const position = element("output");
  const picture = element("div");
  const showSelected = () => {
    position.textContent = `${count(slider.value)} of ${count(length)}`;
    picture.replaceChildren(drawGraph(graph, graphs[slider.value - 1], isDirected));
  };
  slider.addEventListener("input", showSelected);
  showSelected();
  return [element("div", "", { class: "controls" }, element("label", "Graph ", {}, slider), position), picture];
}

function drawGraph(graph, edges, isDirected) {
  const [size, middle] = [520, 260];
  const farthest = Math.max(...graph.distances) || 1;
  const places = graph.distances.map((distance, node) => {
    const [angle, radius] = [2 * Math.PI * node / graph.nodes, 60 + 170 * distance / farthest];
    return [middle + radius * Math.sin(angle), middle - radius * Math.cos(angle)];
  });
  const heaviest = Math.max(...edges.map(edge => edge.weight), 0);
  const drawing = shape("svg", {
    viewBox: `0 0 ${size} ${size}`, role: "img", class: "drawn graph", "aria-label": "The graph; the table below has the distances",
  });
  for (const { from, to, weight } of edges) {
    const [[x1, y1], [x2, y2]] = [places[from], places[to]];
    drawing.append(shape("line", { class: "link", x1, y1, x2, y2, "stroke-width": 0.4 + 2 * weight / heaviest }));
    if (isDirected) {
      const [x, y, degrees] = [x1 + 0.7 * (x2 - x1), y1 + 0.7 * (y2 - y1), Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI];
      drawing.append(shape("path", { class: "arrow", d: "M4 0L-4 4V-4Z", transform: `translate(${x} ${y}) rotate(${degrees})` }));
    }
  }

  const isNumbered = graph.nodes <= MOST_NUMBERED;
  places.forEach(([cx, cy], node) => {
    drawing.append(shape("circle", { class: "f0", cx, cy, r: isNumbered ? 10 : 3 }, "",
      shape("title", {}, `node ${node}: ${digits(graph.distances[node])} from the mean`)));
    if (isNumbered)
      drawing.append(shape("text", { class: "number", x: cx, y: cy + 4, "text-anchor": "middle" }, String(node)));
  });
  return drawing;
}

// Beneath the graph: how far nodes are apart, and how far mixing alone would leave them.
function consensusView(run, { graph }, member, curves) {
  if (!graph)
    return null;
  const first = curves.consensus_distance.findIndex(value => value > 0);
  if (first < 0)
    return "The consensus distance was not measured in any round.";
  const place = element("div", "", { class: "single" });
  const start = curves.consensus_distance[first];
  const lines = [{ id: run.id, place: 0, label: "measured", isThin: curves.step > 1, round: curves.round, x: curves.round, y: curves.consensus_distance }];
  if (graph.is_fixed && graph.lambda > 0 && graph.lambda < 1) {
    // Distances shrink by λ with each mixing, and their squares by λ².
    const factor = graph.lambda ** (2 * graph.mixings);
    lines.push({
      id: "bound", place: 1, label: "upper bound for mixing without training", round: curves.round, x: curves.round,
      y: curves.round.map(round => round < curves.round[first] ? null : start * factor ** (round - curves.round[first]))
        .map(value => value > start * 1e-6 ? value : null),
    });
  }

  const chart = new Chart({ key: "consensus_distance", title: "Consensus distance", show: digits, mark: digits }, place);
  const key = element("ul", "", { class: "key" }, ...lines.map(line => element("li", "", {}, markIn(line.place), line.label)));
  return Object.assign([key, place, element("p", "Mean squared distance of the nodes' models from their mean.")],
    { whenShown: () => chart.draw(lines, { x: "round", isLogX: false, isLogY: true, zoom: null }) });
}
