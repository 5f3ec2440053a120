// Joins a Starling experiment as an external client, and reconnects until it ends. See README.md.
"use strict";

const fs = require("node:fs");
const path = require("node:path");
const { setTimeout: sleep } = require("node:timers/promises");
const grpc = require("@grpc/grpc-js");
const protoLoader = require("@grpc/proto-loader");
const { InputError, BrokenStream } = require("./errors");
const { readOptions } = require("./options");
const { Participant } = require("./participant");
const { readTable } = require("./samples");
const { Session } = require("./session");

const PROTO_DIRECTORIES = [__dirname, path.join(__dirname, "../../../src/Protos/starling/v1")];
const TRANSIENT_STATUSES = ["UNAVAILABLE", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED", "CANCELLED", "INTERNAL", "UNKNOWN"];
const EXIT_CODES = { complete: 0, failed: 1, cancelled: 1, invalid: 2, diverged: 3, rejected: 4 };
const MAX_DELAY_SECONDS = 5;

/** Returns a function that opens a Federation.Join stream. */
function createConnector({ server, ca, token }) {
  const format = { keepCase: true, longs: Number, enums: String, defaults: true, oneofs: true };
  const definition = protoLoader.loadSync("federation.proto", { ...format, includeDirs: PROTO_DIRECTORIES });
  const { Federation } = grpc.loadPackageDefinition(definition).starling.v1;
  const usesTls = server.protocol === "https:";
  const credentials = usesTls ? grpc.credentials.createSsl(ca) : grpc.credentials.createInsecure();
  const port = server.port || (usesTls ? 443 : 80);
  const stub = new Federation(`${server.hostname}:${port}`, credentials, { "grpc.max_reconnect_backoff_ms": 1000 * MAX_DELAY_SECONDS });
  const metadata = new grpc.Metadata();
  if (token)
    metadata.set("authorization", `Bearer ${token}`);
  return () => stub.Join(metadata);
}

function shouldReconnect(error, hello, hasJoined) {
  const status = grpc.status[error.code];
  if (status === "NOT_FOUND")
    return hello.experiment === "";
  if (status === "UNIMPLEMENTED")
    return hasJoined;
  return error instanceof BrokenStream || TRANSIENT_STATUSES.includes(status);
}

async function joinExperiment(options) {
  const trainingTable = readTable(options.data);
  const testTable = options.testData ? readTable(options.testData) : null;
  const openStream = createConnector(options);
  let participant = null;
  let waitedSeconds = 0;
  for (;;) {
    const experiment = participant?.experiment ?? options.experiment;
    const hello = { protocol: 1, experiment, client: options.client, wants_final_model: Boolean(options.modelOut) };
    const session = new Session(openStream(), welcome => participant ??= new Participant(welcome, trainingTable, testTable));
    try {
      const finished = await session.run(hello);
      return { finished, finalModel: session.finalModel };
    } catch (error) {
      if (session.wasWelcomed)
        waitedSeconds = 0;
      if (!shouldReconnect(error, hello, participant !== null) || waitedSeconds >= options.retrySeconds)
        throw error;
      if (waitedSeconds === 0)
        console.error(`${error.message} Retrying for ${options.retrySeconds} s.`);
    }

    const delaySeconds = Math.min(0.25 + waitedSeconds, MAX_DELAY_SECONDS);
    await sleep(1000 * delaySeconds);
    waitedSeconds += delaySeconds;
  }
}

function writeAtomically(file, bytes) {
  const temporary = `${file}.${process.pid}.tmp`;
  fs.writeFileSync(temporary, bytes);
  fs.renameSync(temporary, file);
}

async function main() {
  const options = readOptions();
  const { finished, finalModel } = await joinExperiment(options);
  if (finalModel)
    writeAtomically(options.modelOut, finalModel);
  else if (options.modelOut)
    console.error("note: the server sent no model. It does so only for a complete experiment with federation.share_model: true.");
  console.log(`${finished.state}: ${finished.final_hash || finished.reason}`);
  process.exitCode = EXIT_CODES[finished.state] ?? EXIT_CODES.failed;
}

main().catch(error => {
  console.error(`error: ${error.message}`);
  process.exitCode = error instanceof InputError ? EXIT_CODES.invalid : EXIT_CODES.rejected;
});
