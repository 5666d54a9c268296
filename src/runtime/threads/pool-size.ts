// How many threads the process's pool has, in which all slow work with files is done. Its size is settled when
// it is first used, by UV_THREADPOOL_SIZE as it is then. Node.js 22.15 to 22.17, 23, and 24.0 to 24.2 use it to
// load the very first module, so there no program can make it larger from inside.
//
// Runs on: main thread.

import { readdirSync, readFileSync } from "node:fs";

const VARIABLE = "UV_THREADPOOL_SIZE";
/** Where nobody says otherwise. */
const THREADS = 4;

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
const isSettledByModules =
  major === 23 || (major === 22 && minor < 18) || (major === 24 && minor < 3);

/** Before we have changed it. */
const sizeAtStart = process.env[VARIABLE];

/** Where the environment does not say how many there are, and it is not too late. */
export function askForPoolThreads(wanted: number): void {
  if (!isSettledByModules) process.env[VARIABLE] ??= String(wanted);
}

/** What there is, or what there will be. */
export function poolThreads(): number {
  const settled = isSettledByModules ? sizeAtStart : process.env[VARIABLE];
  return countedThreads() ?? (Number(settled) || THREADS);
}

/** Undefined while the pool has not been used, and where the system does not tell, or its threads have no names. */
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
