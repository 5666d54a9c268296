// Receives the JSON of produce requests, within limits on its size.

import type { IncomingMessage } from "node:http";
import { countValues } from "../../../../records/json-text.ts";
import { ApiError } from "../../../errors.ts";
import type { ApiRequest } from "../../../route.ts";

/** Size of one JSON object. A value of 20 MiB takes 27 MiB in base64. */
const OBJECT_BYTES_MAX = 32 * 1024 * 1024;
/** Size of the unfinished objects of all uploads on this thread. */
const THREAD_BYTES_MAX = 4 * OBJECT_BYTES_MAX;
/** Values in one object. Parsing 32 MiB of `[{},{},...]` would take about a gigabyte. */
const VALUES_MAX = 1_000_000;

const utf8 = new TextDecoder("utf-8", { fatal: true });
let threadBytes = 0;

export type Json = { readonly text: string; readonly value: unknown };

export function parseJson(bytes: Uint8Array): Json {
  try {
    const text = utf8.decode(bytes);
    if (text.length <= VALUES_MAX || countValues(text) <= VALUES_MAX)
      return { text, value: JSON.parse(text) };
  } catch (error) {
    throw new ApiError(400, `invalid JSON: ${(error as Error).message}`);
  }
  throw new ApiError(413, `a JSON object has more than ${VALUES_MAX} values`);
}

export const emptyBody = (): ApiError => new ApiError(422, "the request's body is empty");

export class Upload {
  readonly #raw: IncomingMessage;
  readonly #signal: AbortSignal;
  /** Bytes received since the last `release`. */
  #heldBytes = 0;

  constructor({ raw, signal }: Pick<ApiRequest, "raw" | "signal">) {
    this.#raw = raw;
    this.#signal = signal;
  }

  async *chunks(): AsyncGenerator<Uint8Array> {
    try {
      for await (const chunk of this.#raw.iterator({ destroyOnReturn: false })) {
        this.#signal.throwIfAborted();
        this.#hold((chunk as Uint8Array).length);
        yield chunk as Uint8Array;
      }
    } catch (error) {
      throw error instanceof ApiError
        ? error
        : new ApiError(408, "the body didn't arrive completely");
    } finally {
      this.release();
      // Discard the rest. A client that reads only after uploading would otherwise wait forever.
      this.#raw.resume();
    }
  }

  /** Call this whenever an object is complete. */
  release(): void {
    threadBytes -= this.#heldBytes;
    this.#heldBytes = 0;
  }

  /** Receives a body that is a single object. */
  async whole(): Promise<Json> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of this.chunks()) chunks.push(chunk);
    if (chunks.length === 0) throw emptyBody();
    return parseJson(Buffer.concat(chunks));
  }

  #hold(bytes: number): void {
    this.#heldBytes += bytes;
    threadBytes += bytes;
    if (this.#heldBytes > OBJECT_BYTES_MAX) {
      throw new ApiError(413, `a JSON object is larger than ${OBJECT_BYTES_MAX} bytes`);
    }
    if (threadBytes > THREAD_BYTES_MAX) {
      throw new ApiError(503, "too many large uploads are in progress; try again later");
    }
  }
}
