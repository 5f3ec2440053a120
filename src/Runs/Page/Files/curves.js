// The charts with what is chosen above them.
"use strict";

const SHORT = 4; // times that the longest line is longer than the shortest before a button offers to end with that one
const CLIENT_ACCURACIES = ["personal_accuracy", "mean_node_accuracy", "min_node_accuracy", "max_node_accuracy"]; // their charts follow that of the global model

class Curves {
  // assignPlaces: returns the marks of some curves, or null to give each the next free one.
  constructor(parent, assignPlaces = () => null) {
    this.assignPlaces = assignPlaces;
    const choice = (type, name, value, text) => {
      const box = element("input", "", { type, name, value });
      box.checked = type === "radio" ? (view[name] || "round") === value : Boolean(view[name]);
      return element("label", "", {}, box, ` ${text}`);
    };
    this.smoothing = element("input", "", { type: "range", name: "smooth", min: 0, max: 99, value: view.smooth || 0, "aria-label": "Smoothing, in per cent" });
    this.seeds = element("select", "", { name: "seeds", "aria-label": "Seeds" }, ...Object.entries(SEEDS).map(([value, text]) => element("option", text, { value })));
    this.seeds.value = view.seeds || "interval";
    this.seedsField = element("fieldset", "", {}, element("legend", "Seeds"), this.seeds);
    this.form = element("form", "", {},
      element("fieldset", "", {}, element("legend", "X axis"), ...Object.entries(AXES).map(([key, axis]) => choice("radio", "x", key, axis.name))),
      element("fieldset", "", {}, element("legend", "Log scale"),
        choice("checkbox", "logX", "1", "x axis"), choice("checkbox", "logY", "1", "y axis")),
      this.seedsField, element("fieldset", "", {}, element("legend", "Smoothing"), this.smoothing));
    this.whole = element("button", "Reset zoom", { type: "button" });
    this.short = element("button", "Zoom to shortest run", { type: "button" });
    this.form.append(this.whole, this.short);
    this.lacking = element("p", "", { id: "lacking" });
    this.place = element("div", "", { class: "charts", id: "charts" });
    parent.append(this.form, this.lacking);
    this.legend = new Legend(parent, id => this.hide(id), id => this.point(id, null));
    parent.append(this.place);
    [this.charts, this.places] = [new Map(), new Map()];
    CHARTS.forEach(kind => this.add(kind));
    this.hidden = new Set((view.hide || "").split(",").filter(Boolean));
    this.form.addEventListener("submit", event => event.preventDefault());
    this.form.addEventListener("input", () => this.choose());
    this.whole.addEventListener("click", () => this.zoom(null));
    this.short.addEventListener("click", () => this.zoom(this.shortest));
  }

  // Differences are formed round by round.
  get axis() {
    return this.isDifference ? "round" : view.x || "round";
  }

  choose() {
    const { x, logX, logY, smooth, seeds } = this.form.elements;
    // A stretch of one axis is none of another.
    keep({
      x: x.value === "round" ? "" : x.value, logX: logX.checked ? "1" : "", logY: logY.checked ? "1" : "", smooth: smooth.value === "0" ? "" : smooth.value,
      seeds: seeds.value === "interval" ? "" : seeds.value, zoom: (view.x || "round") === x.value ? view.zoom : "",
    });
    this.draw(this.list, this.curves);
  }

  zoom(range) {
    keep({ zoom: range ? range.map(end => Number(end.toPrecision(6))).join("_") : "" });
    this.draw(this.list, this.curves);
  }

  hide(id) {
    this.hidden[this.hidden.has(id) ? "delete" : "add"](id);
    keep({ hide: [...this.hidden].join(",") });
    this.draw(this.list, this.curves);
  }

  // Lifts out a curve in all charts.
  point(id, x) {
    this.shown.forEach(chart => chart.lift(id));
    this.legend.say(id, x, this.axis);
  }

  // curves: id of a run → its columns of numbers, one entry per round.
  draw(list, curves) {
    [this.list, this.curves] = [list, curves];
    list = list.filter(run => curves.get(run.id)?.round.length > 0);
    const groups = arms(list);
    this.seedsField.hidden = groups.length === list.length;
    this.seeds.lastChild.disabled = groups.length !== 2;
    const entries = this.entries(groups);
    const x = this.axis;
    this.mark(entries);
    this.renameTimeAxis(nameTime(list));
    const timeless = entries.filter(({ runs }) => runs.every(run => curves.get(run.id)[x].every(value => value === null)));
    const timeReason = list.some(hasExternalClients) ? "it needs a devices section, or external clients and a server-based algorithm" : "the experiment has no devices section";
    const reason = x === "gradients" ? "they were not counted" : timeReason;
    this.lacking.hidden = list.length > 0 && timeless.length === 0;
    this.lacking.textContent = list.length === 0
      ? this.list.length === 0 ? "No run is selected." : "The selected runs have not completed a round yet."
      : timeless.length === 0 ? "" : `No ${AXES[x].name} (${reason}): ${timeless.map(({ label }) => label).join(", ")}.`;
    this.place.hidden = this.legend.place.hidden = list.length === 0 || timeless.length === entries.length;
    if (this.place.hidden)
      return;
    this.shown = this.chartsOf(list.map(run => curves.get(run.id)), this.isDifference && groups);
    this.place.classList.toggle("crowded", entries.length > COLOURS);
    const outer = this.shown[0]?.figure.clientWidth;
    const visible = entries.filter(({ id }) => !this.hidden.has(id));
    if (visible.length > MAX_BANDS && visible.some(({ runs }) => runs.length > 1))
      this.addRemark(`Bands are drawn for up to ${MAX_BANDS} curves. Hide or deselect some to see them.`);
    const zoom = view.zoom ? view.zoom.split("_").map(Number) : null;
    for (const chart of this.shown) {
      const isLogY = Boolean(view.logY && chart.kind.mark !== share && !this.isDifference);
      const lines = visible.map(entry => this.line(entry, chart.kind)).filter(line => line);
      const isLarge = chart.figure.classList.contains("large");
      chart.draw(lines, { x, isLogX: Boolean(view.logX), isLogY, zoom, smoothing: view.smooth }, isLarge ? undefined : outer);
    }

    this.legend.draw(entries.map(entry => ({ ...entry, isHidden: this.hidden.has(entry.id) })), this.shown);
    this.offer(visible, x, zoom);
  }

  addRemark(text) {
    this.lacking.hidden = false;
    this.lacking.textContent += `${this.lacking.textContent && " "}${text}`;
  }

  renameTimeAxis(name) {
    const text = this.form.querySelector("[value=simulated_seconds]").parentNode.lastChild;
    text.textContent = text.textContent.replace(AXES.simulated_seconds.name, name);
    Object.assign(AXES.simulated_seconds, { name, label: name });
  }

  // What has a line: experiments, or each run.
  entries(groups) {
    const kind = this.seedsField.hidden ? "single" : view.seeds || "interval";
    this.isDifference = kind === "difference" && groups.length === 2;
    const names = armNames(groups.map(([run]) => run));
    if (this.isDifference)
      return [{ id: "difference", label: `${names[0]} minus ${names[1]}`, runs: groups.flat(), groups }];
    if (kind === "single") {
      const all = runNames(groups);
      return groups.flat().map((run, i) => ({ id: run.id, label: all[i], runs: [run] }));
    }

    return groups.map((group, i) => ({
      id: group.length === 1 ? group[0].id : group[0].group, runs: group, kind: kind === "range" ? "range" : "interval",
      label: group.length === 1 ? names[i] : `${names[i]}, ${seeds(bySeed(group).size)}`,
    }));
  }

  // A curve keeps its mark as long as it is shown.
  mark(entries) {
    const ids = new Set(entries.map(({ id }) => id));
    [...this.places.keys()].filter(id => !ids.has(id)).forEach(id => this.places.delete(id));
    this.assignPlaces(entries)?.forEach((place, i) => this.places.set(entries[i].id, place));
    const taken = new Set(this.places.values());
    for (const entry of entries) {
      if (!this.places.has(entry.id)) {
        let free = 0;
        while (taken.has(free))
          free++;
        taken.add(free);
        this.places.set(entry.id, free);
      }

      entry.place = this.places.get(entry.id);
    }
  }

  // The mark of an experiment that has one line; undefined where each of its seeds has its own.
  placeOf(runs) {
    return this.places.get(runs.length === 1 ? runs[0].id : runs[0].group);
  }

  line({ id, place, label, runs, kind, groups }, metric) {
    const { key, column: name = key } = metric;
    const x = this.axis;
    if (groups) {
      const line = difference(groups, this.curves, name);
      return line && { id, place, label: `${label}, mean of ${seeds(line.seeds)}`, ...line };
    }

    const columns = this.curves.get(runs[0].id);
    const line = runs.length > 1
      ? clipInterval(lineOfSeeds(runs, this.curves, key, x, kind), metric, runs.map(run => this.curves.get(run.id)))
      : { isThin: columns.step > 1, round: columns.round, x: columns[x], y: column(columns, key) };
    return { id, place, label, ...line, ...view.smooth ? { smoothed: smooth(line, view.smooth / 100) } : {} };
  }

  // The charts of what was measured in some run, or those of the difference of two experiments.
  chartsOf(all, groups) {
    const kinds = [...CHARTS, ...METRICS.values()].filter(({ key }) => all.some(columns => column(columns, key).some(value => value !== null)));
    const wanted = groups ? kinds.map(kind => ({
      ...kind, key: `${kind.key}-difference`, column: kind.key, title: `Difference in ${kind.title.toLowerCase()}`,
      ...kind.mark === share ? { show: value => `${digits(100 * value)}\u00a0points`, mark: value => digits(100 * value) } : {},
    })) : kinds;
    wanted.filter(({ key }) => !this.charts.has(key)).forEach(kind => this.add(kind));
    const keys = new Set(wanted.map(({ key }) => key));
    this.charts.forEach((chart, key) => chart.figure.hidden = !keys.has(key));
    const missing = CHARTS.filter(kind => !kinds.includes(kind)).map(kind => kind.title.toLowerCase());
    if (missing.length > 0)
      this.addRemark(`Not measured: ${missing.join(", ")}.`);
    return wanted.map(({ key }) => this.charts.get(key));
  }

  add(kind) {
    const chart = new Chart(kind, this.place, {
      zoom: range => this.zoom(range), point: (id, x) => this.point(id, x), tools: [chart => this.enlarger(chart), ...SAVERS],
    });
    chart.figure.classList.toggle("large", (view.large || "").split(",").includes(kind.key));
    if (CLIENT_ACCURACIES.includes(kind.key))
      this.charts.get("test_accuracy").figure.after(chart.figure);
    this.charts.set(kind.key, chart);
  }

  enlarger(chart) {
    const button = element("button", "⤢", { type: "button", title: "Toggle full width", "aria-label": `${chart.kind.title} at full width` });
    button.addEventListener("click", () => {
      chart.figure.classList.toggle("large");
      keep({ large: [...this.charts.values()].filter(({ figure }) => figure.classList.contains("large")).map(({ kind }) => kind.key).join() });
      this.draw(this.list, this.curves);
    });
    return button;
  }

  // Beside a thousand rounds, thirty are a smear.
  offer(visible, x, zoom) {
    const ends = visible.flatMap(({ runs }) => runs.map(run => this.curves.get(run.id)[x].at(-1))).filter(end => end > 0);
    const [first, shortest, longest] = [x === "round" ? 1 : 0, Math.min(...ends), Math.max(...ends)];
    this.shortest = [first, shortest];
    this.whole.hidden = !zoom;
    this.short.hidden = Boolean(zoom) || ends.length < 2 || longest < SHORT * shortest || shortest <= first;
  }
}
