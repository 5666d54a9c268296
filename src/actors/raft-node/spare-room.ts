// A placeholder file that reserves disk space next to the metadata log. If other programs fill the
// disk completely, it's deleted to make room for the writes needed to free space: a few metadata
// entries, a vote, checkpoints. Records can't use that room (storage/data-directory/disk-reserve.ts). The
// file is recreated once there's space.

import { need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import { writeDerivedFile } from "../../storage/disk-steps.ts";

const NAME = "spare-room";
const SPARE_BYTES = 64 * 1024;
/** Free space required to create the file. */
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

  /** Runs `work`. If the disk is full, deletes the file and tries once more. */
  *lend<T>(work: () => Routine<T>): Routine<T> {
    const done = yield* attempt(work());
    if (done.ok || done.fault !== "ENOSPC") return need(done);
    this.#isThere = false;
    const given = yield* tryDisk("unlink", { path: this.#path });
    return given.ok ? yield* work() : need(done);
  }

  /** Recreates the file. Does no I/O if it's known to exist. */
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

/** Random-looking bytes, because compressing file systems reserve no space for zeros. */
function noise(): Uint8Array {
  const bytes = new Uint8Array(SPARE_BYTES);
  let state = 1;
  for (let at = 0; at < SPARE_BYTES; at++) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    bytes[at] = state >>> 24;
  }
  return bytes;
}
