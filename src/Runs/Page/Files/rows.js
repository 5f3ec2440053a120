// A sortable table of experiments. A row shows a summary: { key, title, runs, numbers, selectable, matching, listChildren }. Its
// checkbox selects the selectable runs, and its buttons act on the matching ones.
"use strict";

const ROWS_PER_STEP = 30; // at first, and with each step of scrolling

class RunTable {
  // select: gets a summary and whether it was ticked; addActions: adds a server's buttons to a row; sortKey: its order's name in the URL.
  constructor(table, sortKey, select, addActions) {
    this.head = table.tHead.rows[0];
    this.body = table.tBodies[0];
    this.sortKey = sortKey;
    this.addActions = addActions;
    this.rows = new Map();
    this.expanded = new Set();
    this.limit = ROWS_PER_STEP;
    this.body.addEventListener("change", ({ target }) => select(target.closest("tr").summary, target.checked));
    const pane = table.parentElement;
    pane.addEventListener("scroll", () => {
      if (this.limit < this.summaries.length && pane.scrollTop + 2 * pane.clientHeight > pane.scrollHeight) {
        this.limit += ROWS_PER_STEP;
        this.showRows();
      }
    });
  }

  setContent(summaries, columns) {
    this.summaries = summaries;
    this.columns = columns;
    const key = JSON.stringify(columns.map(({ id, name }) => [id, name]));
    if (key !== this.columnsKey) {
      this.columnsKey = key;
      this.rows.clear();
      this.head.replaceChildren(...columns.map(column => this.createHeading(column)));
    }

    this.showRows();
  }

  createHeading(column) {
    const button = element("button", column.name, { type: "button", title: column.title ?? "" });
    button.addEventListener("click", () => this.cycleOrder(column));
    return element("th", "", { scope: "col", class: column.isText ? "text" : "", "data-column": column.id }, button);
  }

  // Texts ascend first and numbers descend first. The third click restores the default order.
  cycleOrder({ id, isText }) {
    const orders = isText ? [id, `-${id}`, ""] : [`-${id}`, id, ""];
    keep({ [this.sortKey]: orders[(orders.indexOf(view[this.sortKey]) + 1) % orders.length] });
    this.showRows();
  }

  readDirection({ id }) {
    if (view[this.sortKey] === id)
      return "ascending";
    return view[this.sortKey] === `-${id}` ? "descending" : null;
  }

  sortRows(summaries) {
    const column = this.columns.find(one => this.readDirection(one));
    if (!column)
      return summaries;
    const sign = this.readDirection(column) === "ascending" ? 1 : -1;
    const values = new Map(summaries.map(summary => [summary, column.read(summary) ?? null]));
    const known = summaries.filter(summary => values.get(summary) !== null);
    known.sort((a, b) => sign * compareValues(values.get(a), values.get(b)));
    return [...known, ...summaries.filter(summary => values.get(summary) === null)];
  }

  // Only the first experiments and the first selected ones have a row. The others get one when the user scrolls to them.
  showRows() {
    this.columns.forEach((column, i) => this.head.cells[i].ariaSort = this.readDirection(column));
    const sorted = this.sortRows(this.summaries);
    const selected = sorted.slice(this.limit).filter(({ runs }) => runs.some(run => chosen.has(run.id)));
    const visible = [...sorted.slice(0, this.limit), ...selected.slice(0, ROWS_PER_STEP)];
    const wanted = visible.flatMap(summary => {
      const children = this.expanded.has(summary.key) ? summary.listChildren?.(some => this.sortRows(some)) ?? [] : [];
      return [this.fillRow(summary, "arm"), ...children.map(child => this.fillRow(child, "seed"))];
    });
    this.rows = new Map(wanted.map(row => [row.summary.key, row]));
    if (wanted.length !== this.body.rows.length || wanted.some((row, i) => this.body.rows[i] !== row)) {
      const focused = document.activeElement;
      this.body.replaceChildren(...wanted);
      if (this.body.contains(focused))
        focused.focus({ preventScroll: true });
    }

    this.showMarks(this.places);
  }

  createRow(key, kind) {
    const opener = element("button", "", { type: "button", class: "opener" });
    opener.addEventListener("click", () => {
      if (!this.expanded.delete(key))
        this.expanded.add(key);
      this.showRows();
    });
    const name = element("span", "", {}, element("b"), element("small"));
    const label = element("label", "", {}, element("input", "", { type: "checkbox" }), name);
    const cells = this.columns.slice(1).map(({ id, isText }) => element("td", "", { class: isText ? "text" : "", "data-column": id }));
    return element("tr", "", { class: kind }, element("th", "", { scope: "row" }, opener, label), ...cells);
  }

  fillRow(summary, kind) {
    const { key, title, runs, selectable } = summary;
    const row = this.rows.get(key) ?? this.createRow(key, kind);
    row.summary = summary;

    const box = row.querySelector("input");
    box.value = selectable.map(run => run.id).join();
    box.disabled = selectable.length === 0;
    box.checked = !box.disabled && selectable.every(run => chosen.has(run.id));
    box.indeterminate = !box.checked && runs.some(run => chosen.has(run.id));

    const opener = row.querySelector(".opener");
    opener.hidden = !summary.listChildren;
    opener.ariaExpanded = this.expanded.has(key);
    opener.ariaLabel = `Runs of ${title}`;

    const remarks = listRemarks(summary);
    write(row.querySelector("b"), title);
    // The end of such a name says what differs.
    row.classList.toggle("wrapped", title.includes(" "));
    write(row.querySelector("small"), remarks.join(" · "));
    row.querySelector("label").title = [title, ...remarks].join(" · ");
    this.columns.slice(1).forEach((column, i) => fillCell(row.cells[i + 1], column, summary));
    this.addActions(row, summary.matching);
    return row;
  }

  // places: the id of a curve, which is a group or a run → its mark.
  showMarks(places) {
    this.places = places;
    for (const [key, row] of this.rows) {
      const place = places?.get(key) ?? places?.get(row.querySelector("input").value);
      if (row.place === place)
        continue;
      row.place = place;
      row.querySelector(".mark")?.remove();
      if (place !== undefined)
        row.querySelector("b").before(markIn(place));
    }
  }
}

function listRemarks({ runs, remark }) {
  const submitters = [...new Set(runs.map(run => run.submitter).filter(Boolean))];
  const isReplaced = runs.every(run => run.is_replaced);
  const silos = [...new Set(runs.flatMap(run => run.silos ?? []))];
  const place = silos.length === 1 ? `on ${silos[0]}` : `on ${silos.length} silos: ${silos.join(", ")}`;
  return [
    isReplaced && "replaced",
    remark,
    submitters.length > 0 && `by ${submitters.join(", ")}`,
    runs[0].message,
    silos.length > 0 && place,
  ].filter(Boolean);
}

function fillCell(target, column, summary) {
  const value = column.read(summary) ?? null;
  const show = column.show ?? String;
  write(target, value === null ? "–" : show(value, summary));
  target.dataset.remark = value !== null && column.remark?.(summary) || "";
  if (column.isText)
    target.title = value ?? "";
  if (column === STATE_COLUMN) {
    const [{ state }] = summary.runs;
    target.className = summary.runs.every(run => run.state === state) ? `text ${state}` : "text";
    showProgress(target, summary);
  }
}

// The column with the progress can be out of view, so an unfinished run also has it with its state.
function showProgress(target, summary) {
  const unfinished = summary.runs.filter(run => !["complete", "unreadable"].includes(run.state));
  if (unfinished.length === 1)
    target.dataset.remark = `${count(unfinished[0].rounds_done)} of ${count(unfinished[0].rounds)}`;
}

// Where nothing is new, nothing is laid out again.
function write(made, text) {
  if (made.textContent !== text)
    made.textContent = text;
}
