// The numbers of curves: the columns of a run, the points that a line needs, and a smoother line through them.
"use strict";

const MAX_EXACT = 500; // rounds of a line that is drawn with all of them
const METRICS = new Map(); // what experiments asked for beside CHARTS: name of a column → its chart
METRICS.set("consensus_distance", { key: "consensus_distance", name: "consensus_distance", title: "Consensus distance", show: digits, mark: digits });

// The columns of a run. Its metrics come with their names, and are columns like the others.
function columnsOf({ metrics, ...columns }) {
  for (const { name, is_share: isShare, values } of metrics) {
    // Where rounds wait for all, no update is stale.
    if (name === "staleness_mean" && values.every(value => !value))
      continue;
    const title = name[0].toUpperCase() + name.slice(1).replaceAll("_", " ");
    // A user's column may be called "step", "bytes" or "constructor", or contain characters that separate ids.
    const key = name in columns || /\W/.test(name) ? `metric:${encodeURIComponent(name)}` : name;
    METRICS.set(key, { key, name, title, show: isShare ? exactShare : digits, mark: isShare ? share : digits });
    columns[key] = values;
  }

  return columns;
}

// A column of a run; null in each round where it has none.
function column(columns, key) {
  return columns[key] ?? new Array(columns.round.length).fill(null);
}

// The points that a line needs: the lowest and the highest of each part of the width, in their order. Beside a stretch of the axis no more than
// the next point on either side.
function thin({ x, y }, isLogX, isLogY, width, [from, to] = [-Infinity, Infinity]) {
  let shown = [];
  for (let i = 0; i < x.length; i++) {
    if (x[i] !== null && y[i] !== null && (!isLogX || x[i] > 0) && (!isLogY || y[i] > 0))
      shown.push(i);
  }

  if (from > -Infinity) {
    const [first, last] = [shown.findIndex(i => x[i] >= from), shown.findLastIndex(i => x[i] <= to)];
    shown = first < 0 || last < 0 ? [] : shown.slice(Math.max(0, first - 1), last + 2);
  }

  if (shown.length <= 2 * width || x.length <= MAX_EXACT)
    return shown;
  const place = isLogX ? i => Math.log(x[i]) : i => x[i];
  const first = place(shown[0]);
  const scale = width / (place(shown.at(-1)) - first || Infinity);
  const kept = [shown[0]];
  for (let i = 1; i < shown.length;) {
    const column = Math.floor(scale * (place(shown[i]) - first));
    let [low, high] = [shown[i], shown[i]];
    for (; i < shown.length && Math.floor(scale * (place(shown[i]) - first)) === column; i++) {
      low = y[shown[i]] < y[low] ? shown[i] : low;
      high = y[shown[i]] > y[high] ? shown[i] : high;
    }

    kept.push(Math.min(low, high));
    if (low !== high)
      kept.push(Math.max(low, high));
  }

  if (kept.at(-1) !== shown.at(-1))
    kept.push(shown.at(-1));
  return kept;
}

// Lines with points at places of their own, [x, ...columns] each, as uPlot takes them: all places in one column, and undefined where a line has
// no point; it is drawn through there.
function align(lines) {
  const all = Float64Array.from(lines.flatMap(([x]) => x)).sort().filter((x, i, sorted) => x !== sorted[i - 1]);
  const places = new Map(Array.from(all, (x, i) => [x, i]));
  return [all, ...lines.flatMap(([x, ...columns]) => {
    const at = x.map(place => places.get(place));
    return columns.map(column => {
      const aligned = new Array(all.length).fill(undefined);
      column.forEach((value, i) => aligned[at[i]] = value);
      return aligned;
    });
  })];
}

// A moving mean with weights that fall by `amount` from round to round; those of the first rounds add up to 1, too.
function smooth({ round, y }, amount) {
  let [sum, weight, before] = [0, 0, 0];
  return y.map((value, i) => {
    if (value === null)
      return null;
    const kept = amount ** (round[i] - before);
    [sum, weight, before] = [kept * sum + (1 - kept) * value, kept * weight + 1 - kept, round[i]];
    return sum / weight;
  });
}
