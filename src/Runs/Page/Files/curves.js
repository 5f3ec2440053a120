// The charts with what is chosen above them.
"use strict";

const SHORT = 4; // times that the longest line is longer than the shortest before a button offers to end with that one
const CLIENT_ACCURACIES = ["personal_accuracy", "mean_node_accuracy", "min_node_accuracy", "max_node_accuracy"]; // their charts follow that of the global model

class Curves {
  // assignPlaces: returns the marks of some curves, or null for the usual ones. seedsChanged: called when other means may be needed.
  constructor(parent, assignPlaces = () => null, seedsChanged = () => {}) {
    this.assignPlaces = assignPlaces;
    this.seedsChanged = seedsChanged;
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
    this.whole.hidden = this.short.hidden = true;
    this.form.append(this.whole, this.short);
    this.lacking = element("p", "", { id: "lacking" });
    this.place = element("div", "", { class: "charts", id: "charts" });
    parent.append(this.form, this.lacking);
    this.legend = new Legend(parent, id => this.hide(id), id => this.point(id, null));
    parent.append(this.place);
    [this.charts, this.places] = [new Map(), new Map()];
    CHARTS.forEach(kind => this.add(kind));
    this.form.addEventListener("submit", event => event.preventDefault());
    this.form.addEventListener("input", ({ target }) => this.choose(target));
    this.whole.addEventListener("click", () => this.zoom(null));
    this.short.addEventListener("click", () => this.zoom(this.shortest));
  }

  // Differences are formed round by round.
  get axis() {
    return this.isDifference || !Object.hasOwn(AXES, view.x) ? "round" : view.x;
  }

  get hidden() {
    return new Set((view.hide || "").split(",").filter(Boolean));
  }

  choose({ name, type, value, checked }) {
    const usual = { x: "round", smooth: "0", seeds: "interval" }[name];
    // A stretch of one axis is none of another, and other curves have other ids.
    const outdated = { x: { zoom: "" }, seeds: { zoom: "", hide: "" } }[name];
    keep({ [name]: value === usual || type === "checkbox" && !checked ? "" : value, ...outdated }, type !== "range");
    this.draw(this.list, this.curves);
    if (name === "seeds")
      this.seedsChanged();
  }

  zoom(range) {
    keep({ zoom: range ? range.map(end => Number(end.toPrecision(6))).join("_") : "" });
    this.draw(this.list, this.curves);
  }

  hide(id) {
    keep({ hide: [...this.hidden.symmetricDifference(new Set([id]))].join(",") });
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
    this.seeds.lastChild.disabled = !this.hasDifference(groups);
    const entries = this.entries(groups);
    const [x, hidden] = [this.axis, this.hidden];
    for (const button of this.form.elements.x) {
      button.checked = button.value === x;
      button.disabled = this.isDifference && button.value !== x;
    }

    this.mark(entries);
    this.renameTimeAxis(nameTime(list));
    const timeless = entries.filter(({ runs }) => runs.every(run => curves.get(run.id)[x].every(value => value === null)));
    const timeReason = list.some(hasExternalClients) ? "it needs a devices section, or external clients and a server-based algorithm" : "the experiment has no devices section";
    const reason = x === "gradients" ? "they were not counted" : timeReason;
    this.lacking.hidden = list.length > 0 && timeless.length === 0;
    this.lacking.textContent = list.length === 0
      ? this.list.length === 0 ? "No run is selected." : "The selected runs have no completed round."
      : timeless.length === 0 ? "" : `No ${AXES[x].name} (${reason}): ${timeless.map(({ label }) => label).join(", ")}.`;
    this.place.hidden = this.legend.place.hidden = list.length === 0 || timeless.length === entries.length;
    this.whole.hidden = this.short.hidden = true;
    if (this.place.hidden)
      return;
    this.shown = this.chartsOf(list.map(run => curves.get(run.id)), this.isDifference && groups);
    for (const { figure, kind } of this.shown)
      figure.classList.toggle("result", kind.name !== "test_accuracy" && list.some(run => run.measure === kind.name));
    this.place.classList.toggle("crowded", entries.length > COLOURS);
    const outer = this.shown[0]?.figure.clientWidth;
    const visible = entries.filter(({ id }) => !hidden.has(id));
    if (visible.length > MAX_BANDS && visible.some(({ runs }) => runs.length > 1))
      this.addRemark(`Bands are drawn for up to ${MAX_BANDS} curves. Hide or deselect some to see them.`);
    const estimated = [...new Set(list.flatMap(run => run.estimated ?? []))].filter(name => this.shown.some(({ kind }) => kind.name === name));
    if (estimated.length > 0)
      this.addRemark(`Estimated before the last round: ${estimated.join(", ").replaceAll("_", " ")}.`);
    const [from, to] = (view.zoom || "").split("_").map(Number);
    const zoom = Number.isFinite(to - from) && to > Math.max(0, from) ? [from, to] : null;
    for (const chart of this.shown) {
      const isLogY = Boolean(view.logY && chart.kind.mark !== share && !this.isDifference);
      const lines = visible.map(entry => this.line(entry, chart.kind)).filter(line => line);
      const isLarge = chart.figure.classList.contains("large");
      chart.draw(lines, { x, isLogX: Boolean(view.logX), isLogY, zoom, smoothing: view.smooth }, isLarge ? undefined : outer);
    }

    this.legend.draw(entries.map(entry => ({ ...entry, isHidden: hidden.has(entry.id) })), this.shown);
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

  // What has a line: the mean of an experiment's complete seeds, and each other run.
  entries(groups) {
    const averaged = groups.map(selectAveraged);
    this.isDifference = view.seeds === "difference" && this.hasDifference(groups);
    if (this.isDifference)
      return [{ id: "difference", label: `${nameArm(groups[1][0])} minus ${nameArm(groups[0][0])}`, runs: averaged.flat(), kind: "range" }];
    return groups.flatMap((group, i) => {
      const runs = view.seeds !== "single" && averaged[i].length > 1 ? averaged[i] : [];
      const singles = group.filter(run => !runs.includes(run)).map(run => ({ id: run.id, label: nameRun(run, group), runs: [run] }));
      if (runs.length === 0)
        return singles;
      const kind = view.seeds === "range" ? "range" : "interval";
      return [{ id: runs[0].group, label: `${nameArm(runs[0])}, ${seeds(runs.length)}`, runs, kind }, ...singles];
    });
  }

  hasDifference(groups) {
    return groups.length === 2 && groups.flat().length > 2 && groups.every(group => selectAveraged(group).length > 0);
  }

  // The marks follow the order in which the runs were selected, which the address keeps.
  mark(entries) {
    const ranks = new Map([...chosen].map((id, rank) => [id, rank]));
    const findRank = ({ runs }) => Math.min(...runs.map(run => ranks.get(run.id) ?? ranks.size));
    const ordered = entries.toSorted((a, b) => findRank(a) - findRank(b));
    const assigned = this.assignPlaces(entries);
    entries.forEach((entry, i) => entry.place = assigned?.[i] ?? ordered.indexOf(entry));
    this.places = new Map(entries.map(({ id, place }) => [id, place]));
  }

  // The mark of an experiment that has one line; undefined where each of its seeds has its own.
  placeOf(runs) {
    return this.places.get(runs.length === 1 ? runs[0].id : runs[0].group);
  }

  line({ id, place, label, runs, kind }, { key, name }) {
    const columns = this.curves.get(runs[0].id);
    const line = kind
      ? lineOfSeeds(id, name, this.axis, kind)
      : { isThin: columns.step > 1, round: columns.round, x: columns[this.axis], y: column(columns, key) };
    if (!line)
      return null;
    const smoothed = view.smooth ? { smoothed: smooth(line, view.smooth / 100) } : {};
    return { id, place, label: this.isDifference ? `${label}, mean of ${seeds(line.seeds)}` : label, ...line, ...smoothed };
  }

  // The charts of what was measured in some run, or those of the difference of two experiments.
  chartsOf(all, groups) {
    const kinds = [...CHARTS, ...METRICS.values()].filter(({ key }) => all.some(columns => column(columns, key).some(value => value !== null)));
    const wanted = groups ? kinds.map(kind => ({
      ...kind, key: `${kind.key}-difference`, title: `Difference in ${kind.title.toLowerCase()}`,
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
