// A table of numbers as a picture.
"use strict";

// A table of numbers as coloured cells; 0 is a cell without a number.
class HeatMap {
  constructor(map, { rows, columns, show, label, marks, isSampled = false }) {
    this.isSampled = isSampled; // whether a row of cells shows only the first row that it covers
    [this.map, this.names, this.show] = [map, { rows, columns }, show];
    [this.width, this.height] = [Math.ceil(map.columns / map.columns_each), Math.ceil(map.rows / map.rows_each)];
    this.cells = Uint8Array.from(atob(map.cells), letter => letter.charCodeAt(0));
    this.canvas = element("canvas", "", { width: this.width, height: this.height, role: "img", "aria-label": label, "data-drawn": "" });
    this.said = element("output", "", { class: "said" });
    this.canvas.addEventListener("pointermove", event => this.say(event));
    const frame = element("div", "", { class: "map" }, this.axis("rows"), this.canvas, marks ?? element("span"), this.axis("columns"));
    this.root = element("div", "", {}, frame,
      element("p", "0 ", { class: "scale" }, element("i"), ` ${show(map.max)}`), this.said);
    this.paint();
    this.canvas.addEventListener("recolour", () => this.paint());
  }

  // The value of a cell, or null.
  at(row, column) {
    const code = this.cells[row * this.width + column];
    return code === 0 ? null : this.map.max * (code - 1) / 254;
  }

  // First and last of what cells stand for; rounds count from 1.
  ends(side, from, to) {
    const each = this.map[`${side}_each`];
    const base = this.names[side] === "round" ? 1 : 0;
    const last = side === "rows" && this.isSampled ? to * each : Math.min((to + 1) * each, this.map[side]) - 1;
    return [from * each + base, last + base];
  }

  // Round numbers beside the rows, or below the columns.
  axis(side) {
    const [isRow, each, cells] = [side === "rows", this.map[`${side}_each`], side === "rows" ? this.height : this.width];
    const base = this.names[side] === "round" ? 1 : 0;
    const drawing = shape("svg", { class: `${side} axis-marks`, "aria-hidden": "true" });
    const marks = ticks(base, this.map[side] - 1 + base, isRow ? 6 : matchMedia("(max-width: 600px)").matches ? 4 : 8).filter(Number.isInteger);
    for (const mark of new Set([...base ? [1] : [], ...marks])) {
      const place = `${(100 * (Math.floor((mark - base) / each) + 0.5) / cells).toFixed(2)}%`;
      drawing.append(isRow
        ? shape("text", { x: "100%", y: place, dx: -5, dy: 4, "text-anchor": "end" }, count(mark))
        : shape("text", { x: place, y: 13, "text-anchor": "middle" }, count(mark)));
    }

    const [middle, name] = ["50%", `${this.names[side]}${this.names[side].endsWith("s") ? "es" : "s"}`];
    drawing.append(isRow
      ? shape("text", { class: "name", x: -150, y: 11, transform: "rotate(-90)", "text-anchor": "middle" }, name)
      : shape("text", { class: "name", x: middle, y: 29, "text-anchor": "middle" }, name));
    return drawing;
  }

  paint() {
    const context = this.canvas.getContext("2d");
    const [back, ink] = ["--card", "--c0"].map(name => rgb(styleOf(name)));
    const image = context.createImageData(this.width, this.height);
    this.cells.forEach((code, i) => {
      // The smallest number is told from none.
      const strength = code === 0 ? 0 : 0.12 + 0.88 * (code - 1) / 254;
      for (let part = 0; part < 3; part++)
        image.data[4 * i + part] = back[part] + strength * (ink[part] - back[part]);
      image.data[4 * i + 3] = 255;
    });
    context.putImageData(image, 0, 0);
  }

  say(event) {
    const [row, column] = [
      Math.min(this.height - 1, Math.max(0, Math.floor(event.offsetY / this.canvas.clientHeight * this.height))),
      Math.min(this.width - 1, Math.max(0, Math.floor(event.offsetX / this.canvas.clientWidth * this.width))),
    ];
    const value = this.at(row, column);
    this.said.textContent = `${span(this.names.rows, ...this.ends("rows", row, row))}, `
      + `${span(this.names.columns, ...this.ends("columns", column, column))}: ${value === null ? "none" : this.show(value)}`;
  }
}

function rgb(colour) {
  return [1, 3, 5].map(at => parseInt(colour.slice(at, at + 2), 16));
}

// Beside the rows of a heat map: a bar for what was measured, a line for what was declared.
function margin({ measured, declared }) {
  const drawing = shape("svg", { viewBox: `0 0 100 ${measured.length}`, preserveAspectRatio: "none", class: "margin", "aria-hidden": "true" });
  const scale = 98 / (Math.max(...measured, ...declared) || 1);
  measured.forEach((value, row) => {
    drawing.append(shape("rect", { class: "f0", x: 0, y: row + 0.1, width: scale * value, height: 0.8 }));
    if (declared[row] !== null)
      drawing.append(shape("rect", { class: "ink", x: scale * declared[row], y: row, width: 2, height: 1 }));
  });
  return drawing;
}
