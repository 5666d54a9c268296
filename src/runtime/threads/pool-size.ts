// Sizes libuv's thread pool, which runs all slow file operations. The size is read from
// UV_THREADPOOL_SIZE on first use. Node.js 22.15 to 22.17, 23, and 24.0 to 24.2 use the pool to
// load the first module, so a program can't enlarge it there.
//
// Runs on: main thread.

import { readdirSync, readFileSync } from "node:fs";

const VARIABLE = "UV_THREADPOOL_SIZE";
/** libuv's default. */
const THREADS = 4;

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
const isSettledByModules =
  major === 23 || (major === 22 && minor < 18) || (major === 24 && minor < 3);

/** The value before this module changes it. */
const sizeAtStart = process.env[VARIABLE];

/** Has no effect if the variable is already set or the size is already fixed. */
export function askForPoolThreads(wanted: number): void {
  if (!isSettledByModules) process.env[VARIABLE] ??= String(wanted);
}

/** Returns the pool's actual size, or its expected size before first use. */
export function poolThreads(): number {
  const settled = isSettledByModules ? sizeAtStart : process.env[VARIABLE];
  return countedThreads() ?? (Number(settled) || THREADS);
}

/** Returns undefined if the pool hasn't started, or the OS doesn't expose thread names. */
function countedThreads(): number | undefined {
  try {
    const names = readdirSync("/proc/self/task").map((id) =>
      readFileSync(`/proc/self/task/${id}/comm`, "utf8"),
    );
    return names.filter((name) => name.startsWith("libuv-worker")).length || undefined;
  } catch {
    return undefined;
  }
}
