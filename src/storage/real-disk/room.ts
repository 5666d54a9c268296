// How much may be written to a disk before it has to be asked how much is free: so a write costs one
// subtraction, and only close to the end of the disk a question.
//
// What leaves the reserve to others (storage/disk-reserve.ts) is refused when that is all there is.

import * as fs from "node:fs";
import { dirname } from "node:path";
import type { Space } from "./space.ts";
import { spaceAt } from "./space.ts";

type TakesRoom = "write" | "makeDirectory";

export type Reserve = {
  readonly bytesOf: (totalBytes: number) => number;
  /** Whether the operation leaves it to others. */
  readonly isLeftBy: (operation: TakesRoom, path: string) => boolean;
};

/** Other threads write to the same disk, and other programs. */
const SHARE = 1 / 16;
const UNASKED_BYTES_MAX = 64 * 1024 * 1024;

export class Room {
  readonly #reserve: Reserve | undefined;
  readonly #spaceAt: (path: string) => Space;
  /** So much more before the disk is asked. */
  #unaskedBytes: number;

  /** No reserve: the system alone says when the disk is full. */
  constructor(reserve?: Reserve, space = spaceAt) {
    this.#reserve = reserve;
    this.#spaceAt = space;
    this.#unaskedBytes = reserve === undefined ? Infinity : 0;
  }

  /** Throws as node:fs does when there is none. `position`: of what is written. */
  take(operation: TakesRoom, path: string, bytes: number, position = 0): void {
    this.#unaskedBytes -= bytes;
    if (this.#unaskedBytes < 0) this.#ask(operation, path, position + bytes);
  }

  #ask(operation: TakesRoom, path: string, end: number): void {
    const reserve = this.#reserve!;
    const { totalBytes, ownFreeBytes } = this.#spaceAt(
      operation === "write" ? path : dirname(path),
    );
    // Some file systems do not say.
    const leftBytes = totalBytes === 0 ? Infinity : ownFreeBytes - reserve.bytesOf(totalBytes);
    this.#unaskedBytes = Math.min(UNASKED_BYTES_MAX, Math.max(0, leftBytes * SHARE));
    if (!reserve.isLeftBy(operation, path)) return;
    // A log that is opened may write its end once more.
    const more = end - (fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0);
    if (more <= Math.max(0, leftBytes)) return;
    const why = `ENOSPC: the ${ownFreeBytes} bytes that are free on the disk are reserved for metadata`;
    throw Object.assign(new Error(why), { code: "ENOSPC" });
  }
}
