// Chunked transfers. A transfer to the server resumes after a broken connection, and one from the server starts again.
"use strict";

const { createHash } = require("node:crypto");
const { BrokenStream } = require("./errors");

const CHUNK_BYTES = 64 * 1024;
const MAX_BLOB_BYTES = 1024 ** 3;

const hashBytes = bytes => createHash("sha256").update(bytes).digest();

class Upload {
  constructor(bytes) {
    this.bytes = bytes;
    this.blob = { sha256: hashBytes(bytes), length: bytes.length };
  }

  /** Yields the chunks that a Want requests, or none if it refers to an earlier reply. */
  *listChunks({ sha256, offset }) {
    if (!sha256.equals(this.blob.sha256))
      return;
    for (; offset < this.bytes.length; offset += CHUNK_BYTES)
      yield { sha256, offset, data: this.bytes.subarray(offset, offset + CHUNK_BYTES) };
  }
}

class Download {
  #received = 0;

  /** `onComplete` gets the bytes once their hash is verified. */
  constructor(blob, onComplete) {
    if (blob.length > MAX_BLOB_BYTES)
      throw new Error(`The server announced ${blob.length} bytes, but this client accepts at most ${MAX_BLOB_BYTES}.`);
    this.blob = blob;
    this.onComplete = onComplete;
    this.bytes = Buffer.alloc(blob.length);
  }

  addChunk({ sha256, offset, data }) {
    // Chunks for an order that has been replaced may still arrive.
    if (!sha256.equals(this.blob.sha256) || this.#received === this.bytes.length)
      return;
    if (offset !== this.#received || offset + data.length > this.bytes.length)
      throw new BrokenStream("A chunk is out of sequence.");
    this.#received += data.copy(this.bytes, offset);
    if (this.#received < this.bytes.length)
      return;
    if (!hashBytes(this.bytes).equals(sha256))
      throw new BrokenStream("A download has the wrong hash.");
    this.onComplete(this.bytes);
  }
}

module.exports = { Upload, Download };
