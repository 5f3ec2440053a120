// Texts and elements. Names may come from anybody: they reach the page as text, never as HTML.
"use strict";

function digits(value) {
  const rounded = Number(value.toPrecision(4));
  return rounded !== 0 && Math.abs(rounded) < 1e-3 ? rounded.toExponential() : String(rounded);
}

// toLocaleString would do the same, but takes 10 ms when a browser has just been started.
function count(value) {
  return String(value).replace(/\B(?=(\d{3})+$)/g, ",");
}

function percent(text) {
  return `${text}\u00a0%`;
}

function share(value) {
  return percent(digits(100 * value));
}

function scaled(value, units, factor) {
  let i = 0;
  for (; i < units.length - 1 && value >= factor; i++)
    value /= factor;
  return `${Number(value.toPrecision(3))}\u00a0${units[i]}`;
}

function bytes(value) {
  return scaled(value, ["B", "kB", "MB", "GB", "TB", "PB"], 1000);
}

function duration(seconds) {
  return seconds === 0 ? "0\u00a0s"
    : seconds < 1 ? `${Number((1000 * seconds).toPrecision(3))}\u00a0ms`
    : seconds < 120 ? `${Number(seconds.toPrecision(3))}\u00a0s`
    : seconds < 7200 ? `${Number((seconds / 60).toPrecision(3))}\u00a0min`
    : `${Number((seconds / 3600).toPrecision(3))}\u00a0h`;
}

// Day and time here, of an instant as ISO 8601 has it.
function dateText(instant) {
  const date = new Date(instant);
  const two = number => String(number).padStart(2, "0");
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())} ${two(date.getHours())}:${two(date.getMinutes())}`;
}

// "7", or "5 to 9" where something stands for several.
function range(first, last) {
  return first === last ? String(first) : `${first} to ${last}`;
}

function span(name, first, last) {
  return `${name}${first === last ? "" : name.endsWith("s") ? "es" : "s"} ${range(first, last)}`;
}

function fill(made, text, attributes, children) {
  made.textContent = text;
  for (const [key, value] of Object.entries(attributes))
    made.setAttribute(key, value);
  made.append(...children);
  return made;
}

function element(name, text = "", attributes = {}, ...children) {
  return fill(document.createElement(name), text, attributes, children);
}

// Messages put commands between backticks.
function markCode(message) {
  return message.split("`").map((part, i) => i % 2 === 0 ? part : element("code", part));
}

// An element of a drawing in SVG.
function shape(name, attributes = {}, text = "", ...children) {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", name), text, attributes, children);
}

// A cell with a number that scripts can read.
function cell(value, show) {
  const made = element("td");
  if (value !== null && value !== undefined)
    made.append(element("data", show(value), { value }));
  return made;
}

// Numbers behind a picture, made when somebody looks at them: there may be thousands. refill() is for when the picture has changed.
function numbers(title, makeTable) {
  const place = element("div", "", { class: "wide", tabindex: 0, role: "region", "aria-label": `${title}, numbers` });
  const details = element("details", "", {}, element("summary", "Show as a table"), place);
  details.refill = () => place.replaceChildren(...details.open ? [makeTable()] : []);
  details.addEventListener("toggle", details.refill);
  return details;
}

// The first cell of each row is its name.
function table(head, rows) {
  return element("table", "", {},
    element("thead", "", {}, element("tr", "", {}, ...head.map(text => element("th", text, { scope: "col" })))),
    element("tbody", "", {}, ...rows.map(([name, ...cells]) => element("tr", "", {}, element("th", name, { scope: "row" }), ...cells))));
}

// Keys are texts, but 2 must sort before 10. Numbers come before words.
function compareValues(one, other) {
  if (isNaN(one) !== isNaN(other))
    return isNaN(one) ? 1 : -1;
  return isNaN(one) ? (one > other) - (one < other) : one - other;
}
