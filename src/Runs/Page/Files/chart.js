// One chart, drawn by uPlot.
"use strict";

const [MAX_POINTS, MIN_POINTS] = [2000, 200]; // of all lines of a chart together, but for each at least
const [SIGNS, MAX_DOTS] = [6, 12]; // symbols along a line, and points of a line that shows all of them
const MAX_BANDS = 4; // with more lines, their bands would hide them
const NEAR = 40; // pixels between the pointer and the line that it lifts out
const [FAINT, RAW] = [0.15, 0.3]; // opacity of lines beside a lifted one, and behind a smoother one

// A chart draws lines: { id, place, label, round, x, y }, with low, high and their names around a mean, with a smoother line as `smoothed`; one
// value for each round, or null. isThin: rounds are missing. view: { x, isLogX, isLogY, zoom }.
class Chart {
  constructor(kind, parent, { zoom = range => this.draw(this.lines, { ...this.view, zoom: range }), point = () => {}, tools = [] } = {}) {
    [this.kind, this.zoom, this.point, this.lines] = [kind, zoom, point, []];
    this.figure = element("figure", "", { "aria-labelledby": `chart-${kind.key}`, "data-chart": kind.key, "data-drawn": "" });
    this.heading = element("h3", kind.title, { id: `chart-${kind.key}` });
    this.said = element("span", "", { class: "pointed", "aria-hidden": "true" });
    this.plotted = element("div");
    this.empty = element("p");
    this.note = element("p");
    // The table can be opened before the first curves have arrived.
    this.details = numbers(kind.title, () => this.view ? numbersOf(this) : "");
    this.details.append(this.note);
    this.figure.append(element("div", "", { class: "head" }, this.heading, this.said, ...tools.map(tool => tool(this))), this.plotted, this.empty, this.details);
    parent.append(this.figure);
    // The height follows from what is drawn.
    new ResizeObserver(() => this.plot && this.plot.width !== this.size().width && this.plot.setSize(this.size())).observe(this.figure);
    this.figure.addEventListener("recolour", () => this.view && this.draw(this.lines, this.view));
  }

  size(outer = this.figure.clientWidth) {
    const width = outer - 16;
    const most = this.figure.classList.contains("large") ? Math.max(420, Math.round(0.7 * innerHeight)) : 420;
    return { width, height: Math.max(250, Math.min(most, Math.round(width * 0.6))) };
  }

  // outer: the figure's width, where somebody has asked for it already: each time costs a layout.
  draw(lines, view, outer = this.figure.clientWidth) {
    const key = JSON.stringify([lines.map(line => [line.id, line.place, line.label, !line.low, !line.smoothed]), AXES[view.x].label, view.isLogX, view.isLogY, dark.matches]);
    const state = JSON.stringify([key, view, outer, lines.map(line => [line.round.length, line.round.at(-1), line.y.at(-1), line.names])]);
    if (this.state === state)
      return;
    [this.state, this.lines, this.view] = [state, lines, view];
    const size = this.size(outer);
    const points = Math.min(size.width, Math.max(MIN_POINTS, MAX_POINTS / lines.length));
    this.kept = lines.map(line => thin(line, view.isLogX, view.isLogY, points / 2, view.zoom ?? undefined));
    const missing = lines.filter((_, i) => this.kept[i].length === 0).map(line => line.label);
    this.empty.hidden = missing.length === 0;
    this.empty.textContent = `No data for ${this.kind.title.toLowerCase()} over ${AXES[view.x].name}${view.zoom ? " in this range" : ""}: ${missing.join(", ")}.`;
    this.details.hidden = missing.length === lines.length;
    this.details.refill();
    this.ranges = missing.length === lines.length ? null : this.fit();

    // Where only numbers are new, the plot stays, and with it what the pointer shows.
    const data = this.ranges && align(lines.map((line, i) => [line.x, ...this.columns(line)].map(column => this.kept[i].map(at => column[at]))));
    if (this.plot && data && this.key === key) {
      this.plot.setData(data);
      return;
    }

    this.key = key;
    this.plot?.destroy();
    this.plot = data && new uPlot({ ...size, ...this.options() }, data, this.plotted);
    const canvas = this.plot?.root.querySelector("canvas");
    canvas?.setAttribute("role", "img");
    canvas?.setAttribute("aria-label", `${this.kind.title} over ${AXES[view.x].name}; the table below has the numbers`);
  }

  hasBand(line) {
    return Boolean(line.low) && this.lines.length <= MAX_BANDS;
  }

  // The columns that are drawn of a line, the one that stands for it first.
  columns(line) {
    return [line.smoothed ?? line.y, ...this.hasBand(line) ? [line.high, line.low] : [], ...line.smoothed ? [line.y] : []];
  }

  // The axes go as far as what is shown. A wide interval is cut where it would press the lines together.
  fit() {
    const { isLogX, isLogY, zoom } = this.view;
    const values = name => this.lines.flatMap((line, i) => line[name] ? this.kept[i].map(at => [line.x[at], line[name][at]]) : []);
    const whole = extent(values("x").map(([x]) => x), isLogX, 0);
    // A logarithmic axis cannot start at 0.
    const x = zoom && isLogX && zoom[0] <= 0 ? [Math.min(whole[0], zoom[1] / 2), zoom[1]] : zoom ?? whole;
    const within = name => values(name).filter(([at]) => at >= x[0] && at <= x[1]).map(([, value]) => value);
    const [low, high] = extent(within("y"), isLogY, 0.05) ?? extent(values("y").map(([, y]) => y), isLogY, 0.05);
    const ends = this.lines.some(line => this.hasBand(line)) ? [...within("low"), ...within("high")] : [];
    const [least, most] = extent(ends, isLogY, 0.02) ?? [low, high];
    const room = isLogY ? 0 : 0.6 * (high - low);
    const y = [Math.min(low, Math.max(least, low - room)), Math.max(high, Math.min(most, high + room))];
    // There are no shares beyond 0 and 1.
    return { x, y: this.kind.mark === share ? [Math.max(0, y[0]), Math.min(1.002, y[1])] : y };
  }

  marks(axis, length) {
    const [low, high] = this.ranges[axis];
    const isLog = axis === "x" ? this.view.isLogX : this.view.isLogY;
    return isLog ? decades(low, high) : ticks(low, high, length / (axis === "x" ? 80 : 32), axis === "x" ? AXES[this.view.x].steps : undefined);
  }

  // A logarithmic axis has marks without a text.
  axis(side, show) {
    return {
      splits: ({ width, height }) => this.marks(side, side === "x" ? width - 58 : height - 50),
      values: (_, marks) => marks.map(mark => mark === null ? "" : show(mark)),
    };
  }

  options() {
    const { x, isLogX, isLogY } = this.view;
    const rule = { stroke: styleOf("--soft"), grid: { stroke: styleOf("--grid"), width: 1 }, ticks: { show: false }, font: `12px ${styleOf("--sans")}` };
    const [series, bands] = [[{}], []];
    this.owners = [null]; // whose each series is
    const add = (line, more) => {
      this.owners.push(line);
      series.push({ points: { show: false }, alpha: 1, ...more });
    };
    for (const line of this.lines) {
      const { colour, dash } = markOf(line.place);
      const stroke = styleOf(`--c${colour}`);
      add(line, { stroke, width: 2, dash });
      if (this.hasBand(line)) {
        bands.push({ series: [series.length, series.length + 1], fill: `${stroke}22` });
        add(line, { width: 0 });
        add(line, { width: 0 });
      }

      if (line.smoothed)
        add(line, { stroke, width: 1, alpha: RAW });
    }

    return {
      scales: {
        x: { time: false, distr: isLogX ? 3 : 1, range: () => this.ranges.x },
        y: { distr: isLogY ? 3 : 1, range: () => this.ranges.y },
      },
      axes: [
        { ...rule, ...this.axis("x", AXES[x].show), label: AXES[x].label, labelFont: rule.font, labelSize: 20, size: 30 },
        { ...rule, ...this.axis("y", this.kind.mark), size: 58 },
      ],
      series,
      bands,
      legend: { show: false },
      cursor: { drag: { x: true, y: false, setScale: false }, y: false, points: { show: false }, bind: { dblclick: () => () => this.zoom(null) } },
      hooks: { draw: [plot => this.sign(plot)], setCursor: [plot => this.follow(plot)], setSelect: [plot => this.select(plot)] },
    };
  }

  // Symbols along the lines, each line's at other places.
  sign(plot) {
    const [{ ctx: context, bbox }, number] = [plot, this.lines.length];
    context.save();
    this.lines.forEach((line, i) => {
      const [kept, y] = [this.kept[i], line.smoothed ?? line.y];
      const places = kept.length <= MAX_DOTS ? kept : number === 1 ? []
        : Array.from({ length: SIGNS }, (_, sign) => this.nearest(i, plot.posToVal(bbox.left + bbox.width * (sign + (i + 0.5) / number) / SIGNS, "x", true)));
      const { colour, symbol } = markOf(line.place);
      context.fillStyle = styleOf(`--c${colour}`);
      context.globalAlpha = this.lifted && this.lifted !== line.id ? FAINT : 1;
      for (const at of new Set(places)) {
        const [left, top] = [plot.valToPos(line.x[at], "x", true), plot.valToPos(y[at], "y", true)];
        if (left >= bbox.left && left <= bbox.left + bbox.width && top >= bbox.top && top <= bbox.top + bbox.height)
          drawSymbol(context, symbol, left, top, 4 * devicePixelRatio);
      }
    });
    context.restore();
  }

  // The point of a line that is nearest to a place on the axis.
  nearest(i, x) {
    const [kept, places] = [this.kept[i], this.lines[i].x];
    let [low, high] = [0, kept.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      [low, high] = places[kept[middle]] < x ? [middle + 1, high] : [low, middle];
    }

    return low > 0 && x - places[kept[low - 1]] < places[kept[low]] - x ? kept[low - 1] : kept[low];
  }

  // The value of a line at a place on the axis, or its last one.
  valueAt(id, x) {
    const i = this.lines.findIndex(line => line.id === id);
    const values = this.lines[i]?.y;
    return !values || this.kept[i].length === 0 ? null : x === null ? values.findLast(value => value !== null) : values[this.nearest(i, x)];
  }

  // What the pointer is at is said, and the line next to it is lifted out.
  follow(plot) {
    const { left, top } = plot.cursor;
    if (left < 0 || top < 0) {
      if (this.said.textContent !== "")
        this.point(null, null);
      this.said.textContent = "";
      return;
    }

    const x = plot.posToVal(left, "x");
    const points = this.lines.map((line, i) => ({ line, at: this.nearest(i, x) })).filter(({ at }) => at !== undefined)
      .map(({ line, at }) => ({ line, at, distance: Math.abs(plot.valToPos((line.smoothed ?? line.y)[at], "y") - top) }))
      .sort((a, b) => a.distance - b.distance);
    const [{ line, at, distance }] = points;
    this.said.textContent = `${line.label} · ${placeText(this.view.x, line.x[at])} · ${this.kind.show(line.y[at])}`;
    this.point(distance <= NEAR && points.length > 1 ? line.id : null, x);
  }

  select(plot) {
    const { left, width } = plot.select;
    if (width < 5)
      return;
    const range = [left, left + width].map(place => plot.posToVal(place, "x"));
    plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
    this.zoom(range);
  }

  // Makes all lines but one faint; null: none.
  lift(id) {
    if (this.lifted === id || !this.plot)
      return;
    this.lifted = id;
    this.plot.series.forEach((series, i) => {
      const line = this.owners[i];
      if (line)
        series.alpha = (id && id !== line.id ? FAINT : 1) * (series.width === 1 ? RAW : 1);
    });
    this.plot.redraw(false);
  }
}
