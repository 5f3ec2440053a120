// One legend for all charts: pointing at a curve lifts it out, a click hides it, and the numbers are those where the pointer is.
"use strict";

class Legend {
  // hide: called with the id of a curve that is to be hidden or shown again; lift: with that of one to lift out, or null.
  constructor(parent, hide, lift) {
    [this.hide, this.lift, this.rows] = [hide, lift, new Map()];
    this.place = element("div", "", { class: "wide legend", tabindex: 0, role: "region", "aria-label": "Legend" });
    parent.append(this.place);
  }

  // entries: { id, place, label, isHidden }.
  draw(entries, charts) {
    const key = JSON.stringify([entries.map(({ id, place, label }) => [id, place, label]), charts.map(chart => chart.heading.textContent)]);
    this.charts = charts;
    if (this.key !== key) {
      [this.key, this.rows] = [key, new Map()];
      this.where = element("th", "curve", { scope: "col" });
      const body = element("tbody", "", {}, ...entries.map(entry => this.row(entry)));
      this.place.replaceChildren(element("table", "", {},
        element("thead", "", {}, element("tr", "", {}, this.where, ...charts.map(({ heading }) => element("th", heading.textContent, { scope: "col" })))), body));
    }

    for (const { id, isHidden } of entries)
      this.rows.get(id).querySelector("button").setAttribute("aria-pressed", !isHidden);
    this.say(null, null);
  }

  row({ id, place, label }) {
    const button = element("button", "", { type: "button", title: "Hide or show" }, markIn(place), element("span", label));
    button.addEventListener("click", () => this.hide(id));
    const row = element("tr", "", {}, element("th", "", { scope: "row" }, button), ...this.charts.map(() => element("td")));
    for (const [event, lifted] of [["pointerenter", id], ["pointerleave", null], ["focusin", id], ["focusout", null]])
      row.addEventListener(event, () => this.lift(lifted));
    this.rows.set(id, row);
    return row;
  }

  // Shows the values at a place on the axis, or the last ones.
  say(id, x, axis) {
    this.where.textContent = x === null ? "curve, final value" : `curve, at ${placeText(axis, x)}`;
    for (const [row, { cells, classList }] of this.rows) {
      classList.toggle("lifted", row === id);
      this.charts.forEach((chart, i) => {
        const value = chart.valueAt(row, x);
        cells[i + 1].textContent = value === null || value === undefined ? "–" : chart.kind.show(value);
      });
    }
  }
}
