"use strict";

const YAML = require("yaml");
const { ALGORITHMS } = require("./algorithms");
const { COMPRESSORS } = require("./compression");
const { InputError } = require("./errors");

// The values that this client implements. A key may also be null or absent. The server itself checks keys that were added later.
const SUPPORTED = {
  "model.kind": ["linear"],
  "model.bias": ["true"],
  "model.loss": ["cross_entropy"],
  "model.regulariser": [],
  "data.augment": [],
  "algorithm.name": Object.keys(ALGORITHMS),
  "algorithm.tensors": ["flat"],
  "algorithm.server_chunks": ["1"],
  "algorithm.padding": ["none"],
  "compression.up.kind": Object.keys(COMPRESSORS),
  "compression.down.kind": ["none"],
  "aggregation": [],
};

/** Parses Welcome.configuration. Throws an InputError if this client would not compute what the experiment specifies. */
function parseConfiguration(text) {
  const configuration = YAML.parse(text);
  for (const [key, supported] of Object.entries(SUPPORTED)) {
    const value = key.split(".").reduce((section, name) => section?.[name], configuration) ?? null;
    if (value !== null && !supported.includes(String(value))) {
      const remedy = supported.length > 0 ? `use ${supported.join(" or ")}` : "remove the key";
      throw new InputError(`${key}: this client does not support ${JSON.stringify(value)}; ${remedy}, or join with \`starling join\`.`);
    }
  }

  if (configuration.algorithm.name === "econtrol" && typeof configuration.algorithm.eta !== "number")
    throw new InputError("algorithm.eta: the server does not send its default; set it in the experiment, or update the server.");
  return configuration;
}

module.exports = { parseConfiguration };
