// Places the nodes of a graph so that their distances match the numbers of hops between them (stress majorisation).
"use strict";

const MAX_PLACED = 256; // larger graphs stay on the circle
const LAYOUT_SWEEPS = 200;
let lastLayout = {}; // a running experiment shows the same graph again and again

// Returns [x, y] for each node, from -1 to 1. The result depends only on the graph.
function placeNodes(nodes, edges) {
  const key = JSON.stringify([nodes, edges]);
  if (lastLayout.key !== key)
    lastLayout = { key, places: computeLayout(nodes, edges) };
  return lastLayout.places;
}

function computeLayout(nodes, edges) {
  const torus = placeOnTorus(nodes, edges);
  if (torus)
    return torus;
  const circle = Array.from({ length: nodes }, (_, i) => [Math.sin(2 * Math.PI * i / nodes), -Math.cos(2 * Math.PI * i / nodes)]);
  if (nodes > MAX_PLACED)
    return circle;
  const hops = countHops(nodes, edges);
  const isDisconnected = hops[0].includes(undefined);
  // Rings, exponential graphs and complete graphs look the same from every node, which the circle shows best.
  const isCirculant = hops.every((row, i) => row.every((length, j) => length === hops[0][(j - i + nodes) % nodes]));
  if (isDisconnected || isCirculant)
    return circle;

  const places = guessPlaces(hops, circle);
  for (let sweep = 0; sweep < LAYOUT_SWEEPS; sweep++) {
    for (let node = 0; node < nodes; node++)
      places[node] = improvePlace(places[node], places, hops[node]);
  }

  return fitIntoSquare(places);
}

// Returns null unless the graph is the built-in torus. Each column is a loop around the tube, and each row goes around the hole.
function placeOnTorus(nodes, edges) {
  let rows = Math.floor(Math.sqrt(nodes));
  while (nodes % rows !== 0)
    rows--;
  const columns = nodes / rows;
  const isAhead = (a, b) => b === (a + columns) % nodes || b === a - a % columns + (a + 1) % columns;
  if (rows < 3 || edges.length !== 2 * nodes || !edges.every(({ from, to }) => isAhead(from, to) || isAhead(to, from)))
    return null;
  return Array.from({ length: nodes }, (_, node) => {
    const aroundTube = 2 * Math.PI * Math.floor(node / columns) / rows;
    const aroundHole = 2 * Math.PI * (node % columns + 0.3 * Math.sin(aroundTube)) / columns;
    const radius = 0.68 + 0.32 * Math.cos(aroundTube);
    return [radius * Math.sin(aroundHole), -radius * Math.cos(aroundHole)];
  });
}

function countHops(nodes, edges) {
  const neighbours = Array.from({ length: nodes }, () => []);
  for (const { from, to } of edges) {
    neighbours[from].push(to);
    neighbours[to].push(from);
  }

  return neighbours.map((_, start) => {
    const hops = new Map([[start, 0]]);
    for (const [node, length] of hops)
      neighbours[node].filter(next => !hops.has(next)).forEach(next => hops.set(next, length + 1));
    return neighbours.map((_, node) => hops.get(node));
  });
}

// Two distant nodes give one axis, and a third gives the other. The circle separates nodes that would coincide.
function guessPlaces(hops, circle) {
  const findFarthest = row => hops[row.indexOf(Math.max(...row))];
  const fromLeft = findFarthest(hops[0]);
  const fromRight = findFarthest(fromLeft);
  const fromTop = findFarthest(fromLeft.map((length, i) => Math.min(length, fromRight[i])));
  return circle.map(([x, y], i) => [(fromLeft[i] - fromRight[i]) / 2 + x / 4, fromTop[i] + y / 4]);
}

// Each other node proposes a place at the right distance. Near nodes count most.
function improvePlace([x, y], places, hops) {
  let [sumX, sumY, total] = [0, 0, 0];
  places.forEach((other, node) => {
    if (hops[node] === 0)
      return;
    const dx = x - other[0];
    const dy = y - other[1];
    const weight = 1 / (hops[node] * hops[node]);
    const stretch = hops[node] / (Math.sqrt(dx * dx + dy * dy) || 1);
    sumX += weight * (other[0] + stretch * dx);
    sumY += weight * (other[1] + stretch * dy);
    total += weight;
  });
  return [sumX / total, sumY / total];
}

function fitIntoSquare(places) {
  const findMiddle = values => (Math.min(...values) + Math.max(...values)) / 2;
  const middleX = findMiddle(places.map(([x]) => x));
  const middleY = findMiddle(places.map(([, y]) => y));
  const centred = places.map(([x, y]) => [x - middleX, y - middleY]);
  const radius = Math.max(...centred.flat().map(Math.abs));
  return centred.map(([x, y]) => [x / radius, y / radius]);
}
