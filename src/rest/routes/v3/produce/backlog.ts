// Holds the results that a client hasn't read yet. Many clients upload everything before they read,
// so results are compressed while they wait.

import { EventEmitter, once } from "node:events";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { clearTimeout, setTimeout } from "../../../../../protocol/src/base/timers.ts";

const backlogLimits = {
  /** Size of the compressed results. One result takes about 8 bytes. */
  bytes: 16 * 1024 * 1024,
  /** Time for which a client with a full backlog may read nothing. */
  patienceMs: 10_000,
};

const PACK_LENGTH = 256 * 1024;

export class Backlog {
  readonly #limits: typeof backlogLimits;
  /** Emits `added` and `taken`. */
  readonly #events = new EventEmitter();
  /** Oldest first. */
  readonly #packs: Uint8Array[] = [];
  #packedBytes = 0;
  /** The results after the last pack. */
  #newest = "";
  #ending: { readonly error: Error | undefined } | undefined;

  constructor(limits = backlogLimits) {
    this.#limits = limits;
  }

  add(text: string): void {
    this.#newest += text;
    if (this.#newest.length >= PACK_LENGTH) {
      // The copy frees zlib's much larger output buffer.
      const pack = new Uint8Array(deflateRawSync(this.#newest));
      this.#packs.push(pack);
      this.#packedBytes += pack.length;
      this.#newest = "";
    }
    this.#events.emit("added");
  }

  /** `chunks` throws `error` after the last result. */
  end(error?: Error): void {
    this.#ending = { error };
    this.#events.emit("added");
  }

  /** Waits while the backlog is full. Returns false if the client doesn't read. */
  async hasRoom(): Promise<boolean> {
    while (this.#packedBytes > this.#limits.bytes) {
      const timer = setTimeout(() => this.#events.emit("taken", false), this.#limits.patienceMs);
      const [isReading] = await once(this.#events, "taken");
      clearTimeout(timer);
      if (isReading === false) return false;
    }
    return true;
  }

  async *chunks(): AsyncGenerator<string | Uint8Array> {
    for (;;) {
      const pack = this.#packs.shift();
      if (pack !== undefined) {
        this.#packedBytes -= pack.length;
        this.#events.emit("taken", true);
        yield inflateRawSync(pack);
      } else if (this.#newest !== "") {
        const text = this.#newest;
        this.#newest = "";
        yield text;
      } else if (this.#ending === undefined) await once(this.#events, "added");
      else if (this.#ending.error === undefined) return;
      else throw this.#ending.error;
    }
  }
}
