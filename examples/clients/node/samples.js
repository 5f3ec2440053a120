// Reads a site's CSV file, and preprocesses it as the experiment specifies.
"use strict";

const { createHash } = require("node:crypto");
const fs = require("node:fs");
const csv = require("csv-parse/sync");
const { InputError } = require("./errors");

const normaliseName = name => name.toLowerCase().replace(/[ -]/g, "_");

// Number("") would be 0.
const parseNumber = text => text === "" ? NaN : Number(text);

/** Returns the column names and the rows of a CSV file with a header. */
function readTable(path) {
  let records;
  try {
    records = csv.parse(fs.readFileSync(path), { bom: true, trim: true, skip_empty_lines: true, info: true });
  } catch (error) {
    throw new InputError(`${path}: cannot be read as CSV: ${error.message}`);
  }

  if (records.length < 2)
    throw new InputError(`${path}: expected a header and at least one sample.`);
  const names = records[0].record.map(normaliseName);
  if (new Set(names).size < names.length)
    throw new InputError(`${path}: the first line must be a header with distinct column names.`);
  return { path, names, rows: records.slice(1) };
}

function findLabelColumn({ path, names }, welcome) {
  const name = welcome.label_column || "label";
  const column = names.indexOf(normaliseName(name));
  if (column < 0)
    throw new InputError(`${path}: there is no column '${name}'; the file needs a header, and commas between its columns.`);
  return column;
}

/** Returns the names of the table's feature columns, in the order of the model's inputs. */
function selectFeatures(table, welcome) {
  const wanted = welcome.columns.map(normaliseName);
  if (wanted.some(name => table.names.includes(name)))
    return wanted;
  if (wanted.length > 0)
    console.error(`note: ${table.path} has none of the experiment's column names, so its columns are read by position.`);
  const labelColumn = findLabelColumn(table, welcome);
  return table.names.filter((_, column) => column !== labelColumn);
}

/** Returns Ready.column_hashes, with which the server detects sites that order their columns differently. */
function hashColumns(names) {
  const hashNames = list => createHash("sha256").update(list.join("\n")).digest();
  return Buffer.concat([hashNames([...names].sort()), hashNames(names)]);
}

function normaliseInputs(inputs, normalise) {
  if (!normalise)
    return inputs;
  // Images have one mean per channel, and other data has one per feature.
  const featuresPerMean = inputs.length / normalise.mean.length;
  return inputs.map((value, j) => {
    const index = Math.floor(j / featuresPerMean);
    return (value - normalise.mean[index]) / normalise.deviation[index];
  });
}

/** Converts the rows to samples { inputs, label }. `features` comes from selectFeatures, and `data` is the configuration's section. */
function prepareSamples(table, features, welcome, data) {
  const missing = features.filter(name => !table.names.includes(name));
  if (missing.length > 0)
    throw new InputError(`${table.path}: the experiment needs the columns ${missing.join(", ")}; add or rename them.`);
  if (features.length !== data.features)
    throw new InputError(`${table.path}: there are ${features.length} feature columns, but the experiment needs ${data.features}.`);

  const columns = features.map(name => table.names.indexOf(name));
  const labelColumn = findLabelColumn(table, welcome);
  const classNames = welcome.class_names;
  return table.rows.map(({ record, info }) => {
    const inputs = columns.map(column => parseNumber(record[column]));
    const invalid = inputs.findIndex(value => !Number.isFinite(value));
    if (invalid >= 0)
      throw new InputError(`${table.path}:${info.lines}: column ${features[invalid]} must be a finite number.`);
    const label = classNames.length > 0 ? classNames.indexOf(record[labelColumn]) : parseNumber(record[labelColumn]);
    if (!Number.isInteger(label) || label < 0 || label >= data.classes)
      throw new InputError(`${table.path}:${info.lines}: the label must be one of ${classNames.join(", ") || `0 to ${data.classes - 1}`}.`);
    return { inputs: normaliseInputs(inputs, data.normalise), label };
  });
}

module.exports = { readTable, selectFeatures, hashColumns, prepareSamples };
