// Measures free disk space and enforces the reserve (see disk-reserve.ts). A write normally costs
// one subtraction from a budget. Free space is only checked when the budget runs out, which happens
// more often as the disk fills.

import * as fs from "node:fs";
import { dirname } from "node:path";
import type { Space } from "./space.ts";
import { spaceAt } from "./space.ts";

type TakesRoom = "write" | "makeDirectory";

export type Reserve = {
  readonly bytesOf: (totalBytes: number) => number;
  /** Whether the operation must leave the reserve untouched. */
  readonly isLeftBy: (operation: TakesRoom, path: string) => boolean;
};

/** The budget's share of the free space. Other threads and programs write to the same disk. */
const SHARE = 1 / 16;
const UNASKED_BYTES_MAX = 64 * 1024 * 1024;

export class Room {
  readonly #reserve: Reserve | undefined;
  readonly #spaceAt: (path: string) => Space;
  /** Bytes that can be written before the next check. */
  #unaskedBytes: number;

  /** Without a reserve, only the OS reports a full disk. */
  constructor(reserve?: Reserve, space = spaceAt) {
    this.#reserve = reserve;
    this.#spaceAt = space;
    this.#unaskedBytes = reserve === undefined ? Infinity : 0;
  }

  /** Throws ENOSPC, like node:fs, if writing `bytes` at `position` would use the reserve. */
  take(operation: TakesRoom, path: string, bytes: number, position = 0): void {
    this.#unaskedBytes -= bytes;
    if (this.#unaskedBytes < 0) this.#ask(operation, path, position + bytes);
  }

  #ask(operation: TakesRoom, path: string, end: number): void {
    const reserve = this.#reserve!;
    const { totalBytes, ownFreeBytes } = this.#spaceAt(
      operation === "write" ? path : dirname(path),
    );
    // Some file systems don't report their size.
    const leftBytes = totalBytes === 0 ? Infinity : ownFreeBytes - reserve.bytesOf(totalBytes);
    this.#unaskedBytes = Math.min(UNASKED_BYTES_MAX, Math.max(0, leftBytes * SHARE));
    if (!reserve.isLeftBy(operation, path)) return;
    // Overwriting needs no space. Recovery may rewrite a log's tail.
    const more = end - (fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0);
    if (more <= Math.max(0, leftBytes)) return;
    const why = `ENOSPC: the ${ownFreeBytes} bytes that are free on the disk are reserved for metadata`;
    throw Object.assign(new Error(why), { code: "ENOSPC" });
  }
}
