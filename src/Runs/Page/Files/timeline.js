// What clients did in simulated or real time.
"use strict";

// The parts of a bar, the columns of the table, and the times at which the parts start and end.
const SIMULATED_BARS = {
  parts: ["download", "training", "upload"], columns: ["dispatched", "received", "trained", "arrived"],
  listTimes: update => [update.dispatched, update.received, update.trained, update.arrived],
};
const REAL_BARS = {
  parts: ["transfer and queueing", "training"], columns: ["dispatched", "arrived", "compute"],
  listTimes: update => [update.dispatched, Math.max(update.dispatched, update.arrived - (update.compute ?? 0)), update.arrived],
};

function timelineView(run, { timeline, is_decentralised: isDecentralised, is_real_time: isReal }) {
  if (timeline.length === 0 && isDecentralised)
    return "Only runs with a server have a timeline.";
  if (timeline.length === 0)
    return hasExternalClients(run) ? "This run has no measured times." : "Time is not simulated, because the experiment has no devices section.";
  const bars = isReal ? REAL_BARS : SIMULATED_BARS;
  const place = element("div", "", { class: "scroll", tabindex: 0, role: "region", "aria-label": "Timeline" });
  const chosen = element("input", "", { type: "range", name: "timed-round", min: 1, max: timeline.length, value: 1, id: "timed-round" });
  const name = element("output", "", { for: "timed-round" });
  const times = numbers("Timeline", () => table(["client", ...bars.columns], timeline[chosen.value - 1].updates.map(update =>
    [String(update.client), ...bars.columns.map(key => cell(update[key] ?? null, duration))])));
  const show = () => {
    const round = timeline[chosen.value - 1];
    name.textContent = `${round.round}, from ${duration(round.start)} to ${duration(round.end)}`;
    place.replaceChildren(drawRound(round, bars));
    times.refill();
  };
  chosen.addEventListener("input", show);
  show();
  return [
    element("form", "", {}, element("label", "Round ", { for: "timed-round" }), chosen, name), place,
    element("ul", "", { class: "key" }, ...bars.parts.map((part, i) => element("li", "", {}, element("i", "", { class: `b${i}` }), part))),
    element("p", `The first ${timeline.length === 1 ? "round" : `${timeline.length} rounds`}. The update that the aggregation waited for is outlined.`
      + (isReal ? " Times are real. The parts of a bar show their lengths, not their order, and training is shown only if the client reports it." : "")
      + (run.state === "complete" ? " Open timeline.json in ui.perfetto.dev for more." : "")),
    times,
  ];
}

function drawRound({ start, end, critical, count: all, updates }, bars) {
  const [left, width, row] = [80, 900, 16];
  const begin = Math.min(start, ...updates.map(update => update.dispatched));
  const x = time => left + width * (time - begin) / (end - begin || 1);
  const height = row * updates.length;
  const drawing = shape("svg", {
    viewBox: `0 0 ${left + width + 40} ${height + 26}`, role: "img", class: "drawn",
    "aria-label": `${updates.length} of ${all} updates; the table below has their times`,
  });
  updates.forEach((update, i) => {
    const times = bars.listTimes(update);
    drawing.append(shape("text", { x: left - 6, y: row * i + 12, "text-anchor": "end" }, `client ${update.client}`));
    for (let part = 0; part < bars.parts.length; part++)
      drawing.append(shape("rect", { class: `f${part}`, x: x(times[part]), y: row * i + 2, width: x(times[part + 1]) - x(times[part]), height: row - 5 }));
    if (update.client === critical)
      drawing.append(shape("rect", { class: "frame", x: x(times[0]), y: row * i + 0.5, width: x(times.at(-1)) - x(times[0]), height: row - 2 }));
  });
  for (const time of ticks(begin, end, 8, timeSteps)) {
    drawing.append(shape("line", { class: "tick", x1: x(time), x2: x(time), y1: 0, y2: height + 4 }));
    drawing.append(shape("text", { x: x(time), y: height + 18, "text-anchor": "middle" }, duration(time)));
  }

  drawing.append(shape("line", { class: "axis", x1: x(end), x2: x(end), y1: 0, y2: height }));
  return drawing;
}
