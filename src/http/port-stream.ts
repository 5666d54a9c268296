// A byte stream between two threads, with the socket methods that Node's HTTP code calls. A write
// completes when the other thread is ready for more, so a slow reader slows the writer down.

import { Duplex } from "node:stream";
import type { MessagePort } from "node:worker_threads";
import { joined } from "../../protocol/src/base/bytes.ts";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";

type Message = Uint8Array | "more" | "end";

export class PortStream extends Duplex {
  readonly #port: MessagePort;
  /** Completes the write that waits for `more`. */
  #written: (() => void) | undefined;
  #owesMore = false;
  #hasEnded = false;
  #isClosed = false;
  #silence: NodeJS.Timeout | undefined;

  constructor(port: MessagePort) {
    super();
    this.#port = port;
    port.on("message", (message: Message) => this.#received(message));
    port.once("close", () => {
      this.#isClosed = true;
      // After a graceful end, the bytes that have arrived can still be read.
      if (this.#hasEnded) this.#finishWrite();
      else this.destroy();
    });
  }

  /** Emits `timeout` after this much time without traffic. 0 turns that off. */
  setTimeout(delayMs: number): this {
    clearTimeout(this.#silence);
    const isOn = delayMs > 0 && !this.destroyed;
    this.#silence = isOn ? setTimeout(() => this.emit("timeout"), delayMs) : undefined;
    return this;
  }

  destroySoon(): void {
    this.end(() => this.destroy());
  }

  override _read(): void {
    if (this.#owesMore) this.#port.postMessage("more" satisfies Message);
    this.#owesMore = false;
  }

  override _writev(chunks: { chunk: Uint8Array }[], done: () => void): void {
    const bytes = joined(chunks.map(({ chunk }) => chunk));
    if (bytes.length === 0 || this.#isClosed) return done();
    this.#silence?.refresh();
    this.#written = done;
    this.#port.postMessage(bytes, [bytes.buffer]);
  }

  override _final(done: () => void): void {
    this.#port.postMessage("end" satisfies Message);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.setTimeout(0);
    this.#port.close();
    done(error);
  }

  #received(message: Message): void {
    this.#silence?.refresh();
    if (message === "more") return this.#finishWrite();
    if (message === "end") this.#hasEnded = true;
    else this.#owesMore = true;
    if (this.push(message === "end" ? null : message)) this._read();
  }

  #finishWrite(): void {
    const written = this.#written;
    this.#written = undefined;
    written?.();
  }
}
