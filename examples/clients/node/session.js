"use strict";

const { Upload, Download } = require("./blobs");
const { BrokenStream, LostState } = require("./errors");

const WELCOME_TIMEOUT_SECONDS = 60;

/** One Federation.Join stream, from Hello to Finished. */
class Session {
  /** The bytes of model.safetensors, if the server has sent them. */
  finalModel = null;

  #call;
  #getParticipant;
  #participant;
  #download;
  #upload;
  #heartbeat;
  #watchdog;

  /** `getParticipant` takes the Welcome, and returns the Participant that answers the orders. */
  constructor(call, getParticipant) {
    this.#call = call;
    this.#getParticipant = getParticipant;
  }

  get wasWelcomed() {
    return Boolean(this.#participant);
  }

  /** Returns the server's Finished message. Throws if the stream ends without one. */
  async run(hello) {
    // The loop below receives all errors that matter. Cancelling the call raises one more.
    this.#call.on("error", () => {});
    try {
      this.#limitSilence(WELCOME_TIMEOUT_SECONDS);
      this.#call.write({ hello });
      for await (const message of this.#call) {
        this.#watchdog.refresh();
        if (message.finished)
          return message.finished;
        this.#handleMessage(message);
      }

      throw new BrokenStream("The server closed the stream.");
    } finally {
      clearInterval(this.#heartbeat);
      clearTimeout(this.#watchdog);
      this.#call.cancel();
    }
  }

  #handleMessage(message) {
    switch (message.content) {
      case "welcome":
        this.#handleWelcome(message.welcome);
        break;
      case "order":
        this.#handleOrder(message.order);
        break;
      case "chunk":
        this.#download?.addChunk(message.chunk);
        break;
      case "want":
        for (const chunk of this.#upload?.listChunks(message.want) ?? [])
          this.#call.write({ chunk });
        break;
      case "excluded":
        console.error(`The server excluded a reply: ${message.excluded.reason}`);
        break;
      case "final_model":
        this.#download = new Download(message.final_model.file, bytes => this.finalModel = bytes);
        break;
    }
  }

  #handleWelcome(welcome) {
    this.#participant = this.#getParticipant(welcome);
    this.#heartbeat = setInterval(() => this.#call.write({ heartbeat: {} }), 1000 * welcome.heartbeat_seconds / 2);
    this.#limitSilence(3 * welcome.heartbeat_seconds);
    this.#downloadAll([welcome.initial], ([initial]) => {
      this.#participant.setInitialModel(initial);
      this.#call.write({ ready: this.#participant.ready });
    });
  }

  #handleOrder(order) {
    // A new order cancels the transfers of the previous one.
    this.#download = null;
    this.#upload = null;
    const blobs = order.message ? [order.message] : order.inbox.map(inbound => inbound.message);
    this.#downloadAll(blobs, contents => this.#sendAnswer(order, contents));
  }

  #sendAnswer(order, contents) {
    try {
      const { upload, ...reply } = this.#participant.answerOrder(order, contents);
      this.#upload = upload && new Upload(upload);
      this.#call.write({ reply: { ...reply, order: order.number, message: this.#upload?.blob } });
    } catch (error) {
      // An error's message may quote samples, so the server gets only its type.
      console.error(`Round ${order.round} failed: ${error.message}`);
      this.#call.write({ failure: { order: order.number, reason: error.constructor.name, lost_state: error instanceof LostState } });
    }
  }

  // The server sends one blob at a time.
  #downloadAll(blobs, onComplete, contents = []) {
    if (contents.length === blobs.length) {
      onComplete(contents);
      return;
    }

    const blob = blobs[contents.length];
    this.#download = new Download(blob, bytes => this.#downloadAll(blobs, onComplete, [...contents, bytes]));
    this.#call.write({ want: { sha256: blob.sha256, offset: 0 } });
  }

  #limitSilence(seconds) {
    clearTimeout(this.#watchdog);
    this.#watchdog = setTimeout(() => this.#call.destroy(new BrokenStream(`The server sent nothing for ${seconds} s.`)), 1000 * seconds);
  }
}

module.exports = { Session };
