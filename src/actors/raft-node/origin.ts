// `origin`, a file beside the metadata log, holds its own inode, time of birth, device and the machine's boot id. A node that
// finds other values there than the file has now knows that the log may be an older copy (core/doubt.ts).
//
// Without the file the log is trusted, as logs of earlier releases are.

import type { Routine } from "../../runtime/routine.ts";
import { attempt } from "../../runtime/routine.ts";
import { isCopy, readMark, writeMark } from "../../storage/data-directory/shutdown-marks.ts";

export const ORIGIN_FILE = "origin";

/**
 * `copied`: the file is another one. `remounted`: the same file after a reboot or on another device, which is also what a
 * volume looks like that was restored from a snapshot.
 */
export type Origin = "original" | "remounted" | "copied";

export function* readOrigin(directory: string): Routine<Origin> {
  const mark = yield* readMark(`${directory}/${ORIGIN_FILE}`);
  if (mark === null || mark.written === mark.now) return "original";
  return isCopy(mark) ? "copied" : "remounted";
}

/** The log is known to be current. */
export function* writeOrigin(directory: string): Routine<void> {
  yield* attempt(writeMark(`${directory}/${ORIGIN_FILE}`, 0));
}
