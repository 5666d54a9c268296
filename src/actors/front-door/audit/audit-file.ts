// Appends lines to a rotating file, one write at a time. Lines that arrive during a write are
// buffered up to a limit, and dropped beyond it.

import { lengthOf } from "../../../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { tryDisk } from "../../../runtime/routine.ts";
import type { FrontDoorOutbox } from "../services.ts";

/** The file rotates at `fileBytesMax`, and `filesKept` old files are kept. */
export type AuditBounds = { readonly fileBytesMax: number; readonly filesKept: number };

const WAITING_BYTES_MAX = 1024 * 1024;
const utf8 = new TextEncoder();

export class AuditFile {
  readonly #path: string;
  readonly #bounds: AuditBounds;
  readonly #out: Pick<FrontDoorOutbox, "run" | "log">;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #isWriting = false;
  /** Undefined until the file has been opened. */
  #size: number | undefined;
  #lost = 0;

  constructor(path: string, bounds: AuditBounds, out: Pick<FrontDoorOutbox, "run" | "log">) {
    this.#path = path;
    this.#bounds = bounds;
    this.#out = out;
  }

  write(line: string): void {
    const bytes = utf8.encode(`${line}\n`);
    if (this.#waitingBytes + bytes.length > WAITING_BYTES_MAX) {
      this.#lost += 1;
      return;
    }
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    if (this.#isWriting) return;
    this.#isWriting = true;
    this.#out.run(this.#writeAll());
  }

  *#writeAll(): Routine<void> {
    while (this.#waiting.length > 0) {
      const chunks = this.#waiting;
      this.#waiting = [];
      this.#waitingBytes = 0;
      const written = yield* this.#append(chunks);
      if (!written.ok) this.#lost += chunks.length;
      if (this.#lost === 0) continue;
      const reason = written.ok
        ? "lines arrived faster than they could be written"
        : written.detail;
      this.#out.log("error", "audit log lines were lost", { lines: this.#lost, reason });
      this.#lost = 0;
    }
    this.#isWriting = false;
  }

  *#append(chunks: readonly Uint8Array[]): Routine<Outcome<unknown>> {
    const path = this.#path;
    const bytes = lengthOf(chunks);
    if (this.#size === undefined) {
      const opened = yield* this.#open();
      if (!opened.ok) return opened;
      this.#size = opened.value;
    }
    if (this.#size > 0 && this.#size + bytes > this.#bounds.fileBytesMax) {
      yield* this.#makeRoom();
      const created = yield* tryDisk("create", { path });
      if (!created.ok) return this.#failed(created);
      this.#size = 0;
    }
    const written = yield* tryDisk("write", { path, position: this.#size, chunks });
    if (!written.ok) return this.#failed(written);
    this.#size += written.value.bytesWritten;
    return written;
  }

  /** Makes the next write reopen the file. */
  #failed(outcome: Outcome<unknown>): Outcome<unknown> {
    this.#size = undefined;
    return outcome;
  }

  *#open(): Routine<Outcome<number>> {
    const path = this.#path;
    const directory = path.slice(0, path.lastIndexOf("/"));
    yield* tryDisk("makeDirectory", { path: directory });
    const created = yield* tryDisk("create", { path });
    return created.ok || created.fault === "EEXIST" ? yield* tryDisk("size", { path }) : created;
  }

  /** Deletes the oldest file and renumbers the others. */
  *#makeRoom(): Routine<void> {
    const { filesKept } = this.#bounds;
    const numbered = (number: number): string =>
      number === 0 ? this.#path : `${this.#path}.${number}`;
    yield* tryDisk("unlink", { path: numbered(filesKept) });
    for (let number = filesKept - 1; number >= 0; number--) {
      yield* tryDisk("rename", { from: numbered(number), to: numbered(number + 1) });
    }
  }
}
