// Divides the process's file descriptors between files and connections. Otherwise clients could use
// them all up and block every write.

import * as fs from "node:fs";

/** Descriptors for a thread's event loop, message ports, and current syncs and listings. */
const THREAD_NEEDS = 24;
const PROCESS_NEEDS = 40;
/** The files' share of the remainder. Idle files can be closed, but connections can't. */
const FILES_SHARE = 1 / 4;
/** With a thousand partitions, a worker uses most of their files at once. */
export const OPEN_FILES_MAX = 1024;
const OPEN_FILES_MIN = 16;

export type Descriptors = {
  /** Limit per worker. */
  readonly openFilesMax: number;
  /** Limit for all workers together. */
  readonly connectionsMax: number;
};

export function shareDescriptors(limit: number, workerCount: number): Descriptors {
  const left = Math.max(0, limit - PROCESS_NEEDS - workerCount * THREAD_NEEDS);
  const files = Math.min(workerCount * OPEN_FILES_MAX, Math.floor(left * FILES_SHARE));
  return {
    openFilesMax: Math.max(OPEN_FILES_MIN, Math.floor(files / workerCount)),
    connectionsMax: Math.max(1, left - files),
  };
}

/**
 * Returns the soft limit, which Node.js raises to the maximum at startup, or Infinity if unknown.
 */
export function descriptorLimit(path = "/proc/self/limits"): number {
  try {
    const [, soft] = /^Max open files +(\d+)/m.exec(fs.readFileSync(path, "utf8")) ?? [];
    return soft === undefined ? Infinity : Number(soft);
  } catch {
    return Infinity;
  }
}
