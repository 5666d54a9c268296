// ------------------------------------------------------------ free space

import * as fs from "node:fs";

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
