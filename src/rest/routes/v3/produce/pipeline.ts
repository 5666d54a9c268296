// Sends a stream of JSON objects to Kafka, many at a time, and reports their results in order.

import { elementsOf } from "../../../../records/json-elements.ts";
import { ApiError, failureOf } from "../../../errors.ts";
import type { Backlog } from "./backlog.ts";
import type { Upload } from "./upload.ts";
import { emptyBody } from "./upload.ts";

/** Size of the unacknowledged records of one request. The upload pauses above it. */
const WINDOW_BYTES = 8 * 1024 * 1024;
/** Estimated memory per record, in addition to its JSON. */
const RECORD_BYTES = 1_000;

/** Resolves once the producer has the record, so the next one can follow it. */
type Submit = (bytes: Uint8Array) => Promise<{ readonly result: Promise<object> }>;

function lineOf(result: object): string {
  return `${JSON.stringify(result instanceof ApiError ? result.body : result)}\r\n`;
}

export class Pipeline {
  readonly #submit: Submit;
  readonly #backlog: Backlog;
  /** Groups of records that may be unacknowledged, oldest first. */
  readonly #window: { readonly bytes: number; readonly reported: Promise<void> }[] = [];
  #windowBytes = 0;
  /** Resolves once all results so far are in the backlog. */
  #reported = Promise.resolve();
  #count = 0;

  constructor(submit: Submit, backlog: Backlog) {
    this.#submit = submit;
    this.#backlog = backlog;
  }

  /** An error before the first object is thrown. A later one becomes the last result. */
  async run(upload: Upload): Promise<void> {
    try {
      for await (const elements of elementsOf(upload.chunks())) {
        if (elements.length === 0) continue;
        upload.release();
        await this.#send(elements.map(({ bytes }) => bytes));
        if (await this.#backlog.hasRoom()) continue;
        throw new ApiError(
          429,
          `too many results are unread; the records after the first ${this.#count} weren't written`,
        );
      }
      if (this.#count === 0) throw emptyBody();
    } catch (error) {
      if (this.#count === 0) throw error;
      this.#report([Promise.resolve(failureOf(error))]);
    }
    await this.#reported;
  }

  /** A string is the reason why the rest of the upload can't be read. */
  async #send(objects: readonly (Uint8Array | string)[]): Promise<void> {
    const results: Promise<object>[] = [];
    let bytes = 0;
    try {
      for (const object of objects) {
        if (typeof object === "string") throw new ApiError(400, `invalid JSON: ${object}`);
        results.push((await this.#submit(object)).result);
        bytes += object.length + RECORD_BYTES;
        this.#count += 1;
      }
    } finally {
      this.#report(results);
    }
    this.#window.push({ bytes, reported: this.#reported });
    this.#windowBytes += bytes;
    while (this.#windowBytes > WINDOW_BYTES) {
      const oldest = this.#window.shift()!;
      this.#windowBytes -= oldest.bytes;
      await oldest.reported;
    }
  }

  #report(results: readonly Promise<object>[]): void {
    const all = Promise.all([this.#reported, Promise.all(results)]);
    this.#reported = all.then(([, settled]) => this.#backlog.add(settled.map(lineOf).join("")));
    // `run` awaits it later.
    this.#reported.catch(() => {});
  }
}
