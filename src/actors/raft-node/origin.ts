// ------------------------------------------------------------------ origin

import type { Routine } from "../../runtime/routine.ts";
import { attempt } from "../../runtime/routine.ts";
import { isCopy, readMark, writeMark } from "../../storage/data-directory/shutdown-marks.ts";

export const ORIGIN_FILE = "origin";

/**
 * `copied`: the file is a different one. `remounted`: it's the same file after a reboot or on
 * another device, which is also how a volume restored from a snapshot looks.
 */
export type Origin = "original" | "remounted" | "copied";

export function* readOrigin(directory: string): Routine<Origin> {
  const mark = yield* readMark(`${directory}/${ORIGIN_FILE}`);
  if (mark === null || mark.written === mark.now) return "original";
  return isCopy(mark) ? "copied" : "remounted";
}

/** Marks the log as current. */
export function* writeOrigin(directory: string): Routine<void> {
  yield* attempt(writeMark(`${directory}/${ORIGIN_FILE}`, 0));
}
