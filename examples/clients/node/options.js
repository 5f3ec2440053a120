"use strict";

const fs = require("node:fs");
const path = require("node:path");
const { parseArgs } = require("node:util");
const { InputError } = require("./errors");

const USAGE = `Usage: node join.js --client-id N --data FILE.csv [--test-data FILE.csv] [--model-out FILE] [--server URL]
                    [--experiment ID] [--token-file FILE] [--ca FILE] [--retry-seconds N]`;

const OPTIONS = {
  "client-id": { type: "string" },
  "data": { type: "string" },
  "test-data": { type: "string" },
  "model-out": { type: "string" },
  "server": { type: "string", default: "http://127.0.0.1:5080" },
  "experiment": { type: "string", default: "" },
  "token-file": { type: "string" },
  "ca": { type: "string" },
  "retry-seconds": { type: "string", default: "300" },
};

function parseInteger(values, name) {
  if (!/^\d{1,9}$/.test(values[name]))
    throw new Error(`--${name}: expected a non-negative integer.`);
  return Number(values[name]);
}

function readToken(file, server) {
  const token = (file ? fs.readFileSync(file, "utf8") : process.env.STARLING_TOKEN ?? "").trim();
  // The gRPC library would quote an invalid token in its error message.
  if (!/^[!-~]*$/.test(token))
    throw new Error("The token is malformed; use only the line that `starling token create` printed.");
  if (token && server.protocol === "http:" && !["127.0.0.1", "localhost", "[::1]"].includes(server.hostname))
    throw new Error("--server: the token would be sent unencrypted; use an https address.");
  return token;
}

function convertOptions(values) {
  if (!values.data)
    throw new Error("--data: this option is required.");
  if (!/^https?:\/\//.test(values.server))
    throw new Error("--server: expected an address that starts with http:// or https://.");
  const modelOut = values["model-out"];
  if (modelOut && (fs.existsSync(modelOut) || !fs.existsSync(path.dirname(modelOut))))
    throw new Error("--model-out: expected a new file in an existing directory.");

  const server = new URL(values.server);
  return {
    server,
    modelOut,
    client: parseInteger(values, "client-id"),
    data: values.data,
    testData: values["test-data"],
    experiment: values.experiment,
    token: readToken(values["token-file"], server),
    ca: values.ca ? fs.readFileSync(values.ca) : null,
    retrySeconds: parseInteger(values, "retry-seconds"),
  };
}

/** Reads the command line, the token and the certificate authority. Throws an InputError that ends with the usage. */
function readOptions() {
  try {
    return convertOptions(parseArgs({ options: OPTIONS }).values);
  } catch (error) {
    throw new InputError(`${error.message}\n${USAGE}`);
  }
}

module.exports = { readOptions };
