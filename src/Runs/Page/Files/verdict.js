// Which of several experiments is better, as `compare` says it, and in what they differ.
"use strict";

const VERDICT = 3; // its place among the columns
const ARROWS = { better: "▲ ", worse: "▼ " };

// How much more each one reached than the baseline, with its interval; the line across is no difference.
function intervalOf({ difference, low, high }, ends) {
  const [width, least, most] = [110, Math.min(0, ...ends), Math.max(0, ...ends)];
  const x = value => 6 + (width - 12) * (value - least) / (most - least || 1);
  const drawing = shape("svg", { viewBox: `0 0 ${width} 22`, width, height: 22, class: "interval", "aria-hidden": "true" }, "",
    shape("line", { class: "axis", x1: x(0), x2: x(0), y1: 0, y2: 22 }));
  if (low !== null)
    drawing.append(shape("line", { class: "whisker", x1: x(low), x2: x(high), y1: 11, y2: 11 }));
  if (difference !== null)
    drawing.append(shape("circle", { cx: x(difference), cy: 11, r: 4 }));
  return drawing;
}

// Ratios are drawn on a logarithmic scale, on which 1 is no difference.
function scaleInterval(arm) {
  if (!arm.ratio)
    return arm;
  const [difference, low, high] = [arm.ratio.mean, arm.ratio.low, arm.ratio.high].map(value => value === null ? null : Math.log(value));
  return { difference, low, high };
}

// marks: by group the mark of its curve, or undefined.
function verdictOf({ headings, arms }, marks) {
  const ends = arms.map(scaleInterval).flatMap(({ difference, low, high }) => [difference, low, high]).filter(end => end !== null);
  // The verdict stands beside the name, and the difference is drawn behind its numbers.
  const order = headings.map((_, i) => i).filter(i => i !== VERDICT);
  const heads = ["experiment", "verdict", ...order.slice(1).map(i => headings[i])].toSpliced(4, 0, "interval");
  const made = table(heads, arms.map(arm => {
    const cells = order.map(i => element("td", arm.cells[i] || "–"));
    const verdict = element("td", (ARROWS[arm.verdict] ?? "") + (arm.cells[VERDICT] || "–"), { class: `verdict ${arm.verdict}` });
    return [arm.cells[0], verdict, ...cells.slice(1).toSpliced(2, 0, element("td", "", {}, intervalOf(scaleInterval(arm), ends)))];
  }));
  [...made.tBodies[0].rows].forEach((row, i) => {
    // The versions of an experiment share the group before the dot, and come in the same order.
    const version = arms.slice(0, i).filter(arm => arm.group === arms[i].group).length;
    const place = marks.get([...marks.keys()].filter(group => group.split(".")[0] === arms[i].group)[version]);
    if (place === undefined)
      return;
    row.cells[0].prepend(markIn(place));
    row.querySelector(".interval").classList.add(`k${markOf(place).colour}`);
  });
  return element("div", "", { class: "wide", tabindex: 0, role: "region", "aria-label": "Comparison" }, made);
}

function explanationOf({ notes, caption }) {
  const list = element("ul", "", { class: "observations" }, ...notes.map(text => element("li", "", {}, ...markCode(text))));
  return [...notes.length === 0 ? [] : [list], element("p", caption)];
}

// A study of one arm has no verdicts.
function tabulateSingleArm({ headings, arms: [{ cells: [name, ...values] }] }) {
  const row = [name, ...values.map(value => element("td", value))];
  return element("div", "", { class: "wide" }, table(["experiment", ...headings.slice(1)], [row]));
}

function presentComparison(comparison, marks) {
  if (comparison === null || typeof comparison === "string")
    return [element("p", "", {}, ...markCode(comparison ?? "Comparing runs …"))];
  const { sweep, figure, arms } = comparison;
  if (sweep)
    return [...sweepOf(sweep), ...explanationOf(comparison)];
  if (!figure && arms.length < 2)
    return [element("p", "The comparison appears once two of these experiments are complete.")];
  const rows = arms.length > 1 ? verdictOf(comparison, marks) : tabulateSingleArm(comparison);
  return [...figure ? [createFigure(figure)] : [], rows, ...explanationOf(comparison)];
}

// Both parts. comparison: what the server or the report says; null until it is there, and a text where nothing can be said.
function showComparison(place, groups, comparison, charts, controls = null, study = null) {
  place.hidden = groups.length < 2 && !study;
  if (place.hidden)
    return;
  const marks = new Map(groups.map(group => [group[0].group, charts.placeOf(group)]));
  const better = presentComparison(comparison, marks);
  const section = (id, title, ...content) =>
    element("section", "", { id, "aria-labelledby": `${id}-heading` }, element("h2", title, { id: `${id}-heading` }), ...content);
  place.replaceChildren(
    section("better", study ? `Study: ${study.name}` : "Comparison", ...controls ? [controls] : [], ...better),
    ...groups.length < 2 ? [] : [section("differ", "Configuration differences", differencesOf(groups, [...marks.values()]))]);
}
