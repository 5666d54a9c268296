// How the process's file descriptors are shared: connections may not take those that files need, or nothing
// could be written until clients leave.

import * as fs from "node:fs";

/** Of a thread with its loop, its messages and what it syncs or lists just now. */
const THREAD_NEEDS = 24;
const PROCESS_NEEDS = 40;
/** Of what is left. Files that are not used make way for others; connections cannot. */
const FILES_SHARE = 1 / 4;
/** A worker of a node with a thousand partitions works with most of their files at a time. */
export const OPEN_FILES_MAX = 1024;
const OPEN_FILES_MIN = 16;

export type Descriptors = {
  /** Of each worker. */
  readonly openFilesMax: number;
  /** Of all workers together. */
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

/** Infinity where the system does not tell: Node.js has raised it as far as it may be when it began. */
export function descriptorLimit(path = "/proc/self/limits"): number {
  try {
    const [, soft] = /^Max open files +(\d+)/m.exec(fs.readFileSync(path, "utf8")) ?? [];
    return soft === undefined ? Infinity : Number(soft);
  } catch {
    return Infinity;
  }
}
