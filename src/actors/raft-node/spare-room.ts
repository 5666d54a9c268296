// A file beside the metadata log that is worth nothing but its size. When other programs have filled the disk
// to its last byte it gives way, and there is room for what deletes something: a few entries of the metadata
// log, a vote, checkpoints. Records do not take it (storage/disk-reserve.ts). It is made again when there is room.

import { need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import { writeDerivedFile } from "../../storage/disk-steps.ts";

const NAME = "spare-room";
const SPARE_BYTES = 64 * 1024;
/** As much has to be left beside it. */
const FREE_BYTES_MIN = 16 * SPARE_BYTES;

export class SpareRoom {
  readonly #directory: string;
  #isThere = false;

  constructor(directory: string) {
    this.#directory = directory;
  }

  get #path(): string {
    return `${this.#directory}/${NAME}`;
  }

  /** `work` is done once more when it found no room and there was some to give. */
  *lend<T>(work: () => Routine<T>): Routine<T> {
    const done = yield* attempt(work());
    if (done.ok || done.fault !== "ENOSPC") return need(done);
    this.#isThere = false;
    const given = yield* tryDisk("unlink", { path: this.#path });
    return given.ok ? yield* work() : need(done);
  }

  /** Costs nothing while it is there. */
  *restore(): Routine<void> {
    if (!this.#isThere) yield* attempt(this.#make());
  }

  *#make(): Routine<void> {
    const size = yield* tryDisk("size", { path: this.#path });
    this.#isThere = size.ok && size.value === SPARE_BYTES;
    if (this.#isThere) return;
    const { freeBytes } = yield* disk("space", { path: this.#directory });
    if (freeBytes < FREE_BYTES_MIN) return;
    yield* writeDerivedFile(this.#path, noise());
    this.#isThere = true;
  }
}

/** File systems that compress keep no room for zeros. */
function noise(): Uint8Array {
  const bytes = new Uint8Array(SPARE_BYTES);
  let state = 1;
  for (let at = 0; at < SPARE_BYTES; at++) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    bytes[at] = state >>> 24;
  }
  return bytes;
}
