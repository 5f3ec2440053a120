// The numbers behind a chart, as a table.
"use strict";

const MAX_ROWS = 200;
const MAX_TABLE_LINES = 24; // laying out the cells of hundreds would block the tab for seconds

function numbersOf({ view: { x: axis }, kind, lines: all, note }) {
  const lines = all.slice(0, MAX_TABLE_LINES);
  const places = lines.map(line => new Map(line.round.map((round, i) => [round, i])));
  const known = [...new Set(lines.flatMap(line => line.round.filter((_, i) => line.y[i] !== null)))].sort((a, b) => a - b);
  // Of long runs each line has rounds of its own. Those that all have are shown, unless they are few.
  const shared = known.length <= MAX_ROWS ? [] : known.filter(round => lines.every((line, i) => (line.y[places[i].get(round)] ?? null) !== null));
  const rounds = shared.length >= MAX_ROWS / 2 ? shared : known;
  const step = Math.max(1, rounds.length / MAX_ROWS);
  const kept = new Set(Array.from({ length: Math.min(MAX_ROWS, rounds.length) }, (_, i) => rounds.at(-1 - Math.floor(i * step))));
  const columns = lines.flatMap((line, i) => [
    ...axis === "round" ? [] : [{ name: `${line.label}: ${AXES[axis].name}`, show: AXES[axis].show, values: line.x, at: places[i] }],
    { name: line.label, show: kind.show, values: line.y, at: places[i] },
    ...line.low ? [
      { name: line.names[0], show: kind.show, values: line.low, at: places[i] },
      { name: line.names[1], show: kind.show, values: line.high, at: places[i] },
    ] : [],
  ]);
  note.textContent = kept.size < known.length || lines.some(line => line.isThin)
    ? `${kept.size} of ${count(Math.max(...lines.map(line => line.round.at(-1) ?? 0)))} rounds are shown; each run's metrics.csv has all of them.` : "";
  if (lines.length < all.length)
    note.append(` The table has the first ${lines.length} of ${count(all.length)} curves.`);
  return table(
    ["round", ...columns.map(column => column.name)],
    rounds.filter(round => kept.has(round)).map(round =>
      [String(round), ...columns.map(column => cell(column.values[column.at.get(round)], column.show))]));
}
