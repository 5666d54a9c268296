// How large a disk is, and how much of it is free.

import * as fs from "node:fs";

type Counted = Pick<fs.StatsFs, "type" | "bsize">;
/** Newer versions of Node.js tell `f_frsize`, too. */
type Sized = Counted & { readonly frsize?: number };

export type Space = {
  readonly totalBytes: number;
  /** What any user may fill. */
  readonly freeBytes: number;
  /** What this process may fill: some file systems keep a part for root. */
  readonly ownFreeBytes: number;
};

const FUSE = 0x65_73_55_46;
/** What virtiofs gives instead of a block size is how much it likes to transfer at once. */
const BLOCK_BYTES_MAX = 64 * 1024;
const PAGE_BYTES = 4096;

/** What `blocks`, `bfree` and `bavail` are counted in (POSIX, `statvfs`: `f_frsize`). */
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
