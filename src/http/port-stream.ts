// A byte stream between two threads, with the socket methods that Node's HTTP code calls. Each
// message wakes the other thread, so the writes of one turn of the event loop share a message. After
// a window of bytes, the writer waits until the reader is ready for more.

import { Duplex } from "node:stream";
import type { MessagePort } from "node:worker_threads";
import { joined } from "../../protocol/src/base/bytes.ts";
import { clearTimeout, setImmediate, setTimeout } from "../../protocol/src/base/timers.ts";

type Message = Uint8Array | "waiting" | "more" | "end";

const WINDOW_BYTES = 64 * 1024;

export class PortStream extends Duplex {
  readonly #port: MessagePort;
  /** Completes the write that waits for `more`. */
  #written: (() => void) | undefined;
  #unsent: Uint8Array[] = [];
  /** Bytes written since the writer last waited. */
  #windowBytes = 0;
  #isFull = false;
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

  /** An agent calls this and the next two methods when it keeps or reuses a connection. */
  setKeepAlive(): void {}

  ref(): void {
    this.#port.ref();
  }

  unref(): void {
    this.#port.unref();
  }

  destroySoon(): void {
    this.end(() => this.destroy());
  }

  override _read(): void {
    this.#isFull = false;
    if (this.#owesMore) this.#port.postMessage("more" satisfies Message);
    this.#owesMore = false;
  }

  override _writev(chunks: { chunk: Uint8Array }[], done: () => void): void {
    if (this.#isClosed) return done();
    this.#silence?.refresh();
    if (this.#unsent.length === 0) setImmediate(() => this.#send());
    for (const { chunk } of chunks) {
      this.#unsent.push(chunk);
      this.#windowBytes += chunk.length;
    }
    if (this.#windowBytes < WINDOW_BYTES) return done();
    this.#windowBytes = 0;
    this.#written = done;
    this.#send();
    this.#port.postMessage("waiting" satisfies Message);
  }

  override _final(done: () => void): void {
    this.#send();
    this.#port.postMessage("end" satisfies Message);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.setTimeout(0);
    this.#send();
    this.#port.close();
    done(error);
  }

  #send(): void {
    const bytes = joined(this.#unsent.splice(0));
    if (bytes.length > 0) this.#port.postMessage(bytes, [bytes.buffer]);
  }

  #received(message: Message): void {
    this.#silence?.refresh();
    if (message === "more") return this.#finishWrite();
    if (message === "end") this.#hasEnded = true;
    if (message === "waiting") this.#owesMore = true;
    else this.#isFull = !this.push(message === "end" ? null : message);
    if (!this.#isFull) this._read();
  }

  #finishWrite(): void {
    const written = this.#written;
    this.#written = undefined;
    written?.();
  }
}
