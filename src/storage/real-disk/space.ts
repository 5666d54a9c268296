// Measures free disk space and enforces the reserve (see disk-reserve.ts). A write normally costs
// one subtraction from a budget. Free space is only checked when the budget runs out, which happens
// more often as the disk fills.

import * as fs from "node:fs";
import { dirname } from "node:path";

type TakesRoom = "write" | "makeDirectory";

export type Reserve = {
  readonly bytesOf: (totalBytes: number) => number;
  /** Whether the operation must leave the reserve untouched. */
  readonly isLeftBy: (operation: TakesRoom, path: string) => boolean;
};

/** The budget's share of the free space. Other threads and programs write to the same disk. */
const SHARE = 1 / 16;
const BUDGET_BYTES_MAX = 64 * 1024 * 1024;

export class SpaceGuard {
  readonly #reserve: Reserve | undefined;
  readonly #spaceAt: (path: string) => Space;
  /** Bytes that can be written before the next check. */
  #budgetBytes: number;

  /** Without a reserve, only the OS reports a full disk. */
  constructor(reserve?: Reserve, space = spaceAt) {
    this.#reserve = reserve;
    this.#spaceAt = space;
    this.#budgetBytes = reserve === undefined ? Infinity : 0;
  }

  /** Throws ENOSPC, like node:fs, if writing `bytes` at `position` would use the reserve. */
  take(operation: TakesRoom, path: string, bytes: number, position = 0): void {
    this.#budgetBytes -= bytes;
    if (this.#budgetBytes < 0) this.#ask(operation, path, position + bytes);
  }

  #ask(operation: TakesRoom, path: string, end: number): void {
    const reserve = this.#reserve!;
    const { totalBytes, ownFreeBytes } = this.#spaceAt(
      operation === "write" ? path : dirname(path),
    );
    // Some file systems don't report their size.
    const leftBytes = totalBytes === 0 ? Infinity : ownFreeBytes - reserve.bytesOf(totalBytes);
    this.#budgetBytes = Math.min(BUDGET_BYTES_MAX, Math.max(0, leftBytes * SHARE));
    if (!reserve.isLeftBy(operation, path)) return;
    // Overwriting needs no space. Recovery may rewrite a log's tail.
    const more = end - (fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0);
    if (more <= Math.max(0, leftBytes)) return;
    const why = `ENOSPC: the ${ownFreeBytes} bytes that are free on the disk are reserved for metadata`;
    throw Object.assign(new Error(why), { code: "ENOSPC" });
  }
}

// ------------------------------------------------------------ free space

type Counted = Pick<fs.StatsFs, "type" | "bsize">;
/** Newer Node.js versions also report `f_frsize`. */
type Sized = Counted & { readonly frsize?: number };

export type Space = {
  readonly totalBytes: number;
  /** Space available to any user. */
  readonly freeBytes: number;
  /** Space available to this process. Some file systems reserve a part for root. */
  readonly ownFreeBytes: number;
};

const FUSE = 0x65_73_55_46;
/** virtiofs reports its preferred transfer size instead of the block size. */
const BLOCK_BYTES_MAX = 64 * 1024;
const PAGE_BYTES = 4096;

/** Returns the unit of `blocks`, `bfree` and `bavail` (`f_frsize` in POSIX `statvfs`). */
export function blockBytesOf({ type, bsize, frsize }: Sized): number {
  if (frsize !== undefined && frsize > 0) return frsize;
  return type === FUSE && bsize > BLOCK_BYTES_MAX ? PAGE_BYTES : bsize;
}

export function spaceAt(path: string): Space {
  const stats = fs.statfsSync(path);
  const bytes = blockBytesOf(stats);
  const isRoot = process.getuid?.() === 0;
  return {
    totalBytes: bytes * stats.blocks,
    freeBytes: bytes * stats.bavail,
    ownFreeBytes: bytes * (isRoot ? stats.bfree : stats.bavail),
  };
}
