// The external clients of an experiment on a server. Their names, errors and metric names are untrusted text.
"use strict";

const SITES_POLL_MS = 2000;
const MAX_METRIC_COLUMNS = 6;

class SiteTable {
  constructor(section) {
    this.section = section;
    this.menu = section.querySelector("select");
    this.summary = section.querySelector("p");
    this.place = section.querySelector(".wide");
    this.runs = [];
    this.menu.addEventListener("change", () => {
      this.preferredId = this.menu.value;
      this.refresh();
    });
    setInterval(() => {
      if (!document.hidden)
        this.refresh();
    }, SITES_POLL_MS);
  }

  // Offers those of the selected runs that have external clients. Until the user picks one, the table follows the one that is running.
  setRuns(selected) {
    this.runs = selected.filter(hasExternalClients);
    this.section.hidden = this.runs.length === 0;
    const key = JSON.stringify(this.runs.map(run => [run.id, run.state]));
    if (key === this.runsKey)
      return;
    this.runsKey = key;
    const names = runNames(arms(this.runs));
    this.menu.replaceChildren(...this.runs.map((run, i) => element("option", names[i], { value: run.id })));
    const preferred = this.runs.find(run => run.id === this.preferredId) ?? this.runs.find(run => run.state === "running");
    if (preferred)
      this.menu.value = preferred.id;
    this.refresh();
  }

  async refresh() {
    const id = this.menu.value;
    if (id !== this.shownId) {
      this.shownId = id;
      this.shownJson = "";
      this.summary.textContent = "";
      this.place.replaceChildren();
    }

    if (!id || this.isFetching)
      return;
    this.isFetching = true;
    try {
      const json = await (await ask(`/${id}/sites`)).text();
      if (id === this.shownId && json !== this.shownJson) {
        this.showSites(JSON.parse(json));
        this.shownJson = json;
      }
    } catch (error) {
      this.shownJson = "";
      this.summary.textContent = `The table cannot be updated: ${error.message}`;
    } finally {
      this.isFetching = false;
    }
  }

  showSites(sites) {
    const groups = [...Map.groupBy(sites, describeConnection)];
    this.summary.textContent = groups.map(([connection, group]) => `${count(group.length)} ${connection}`).join(", ");
    const columns = [...SITE_COLUMNS, ...listEvaluationColumns(sites)];
    const rows = sites.map(site => [String(site.client), ...columns.map(column => column.createCell(site))]);
    this.place.replaceChildren(table(["client", ...columns.map(column => column.name)], rows));
  }
}

const SITE_COLUMNS = [
  { name: "name", createCell: site => element("td", site.name ?? "") },
  { name: "connection", createCell: site => element("td", describeConnection(site), { "data-connection": site.connection }) },
  { name: "last error", createCell: site => element("td", describeLastError(site), { class: "wrapped" }) },
  { name: "last round", createCell: site => cell(site.last_round, count) },
  { name: "samples", createCell: site => cell(site.samples, count) },
];

function describeConnection(site) {
  return site.connection.replaceAll("_", " ");
}

function describeLastError({ last_error: error }) {
  return error ? `Round ${count(error.round)}: ${error.message}` : "";
}

// Every site may report other metrics, so only the most common ones get their own columns.
function listEvaluationColumns(sites) {
  const getMetrics = site => site.evaluation?.metrics ?? [];
  const reports = Map.groupBy(sites.flatMap(getMetrics), metric => metric.name);
  if (reports.size === 0)
    return [];

  const names = [...reports.keys()].sort((a, b) => reports.get(b).length - reports.get(a).length).slice(0, MAX_METRIC_COLUMNS);
  const columns = [
    { name: "test round", createCell: site => cell(site.evaluation?.round, count) },
    { name: "test samples", createCell: site => cell(site.evaluation?.samples, count) },
  ];
  for (const name of names) {
    const format = name === "accuracy" ? exactShare : digits;
    columns.push({ name, createCell: site => cell(getMetrics(site).find(metric => metric.name === name)?.value, format) });
  }

  if (reports.size > names.length) {
    const describeOthers = site => getMetrics(site)
      .filter(metric => !names.includes(metric.name))
      .map(metric => `${metric.name} ${digits(metric.value)}`);
    columns.push({ name: "other metrics", createCell: site => element("td", describeOthers(site).join(", "), { class: "wrapped" }) });
  }

  return columns;
}
