// Recovers from a failed sync. The kernel reports the error once and marks the pages clean. They
// still read fine and the next sync succeeds, but a power failure loses them (fsyncgate; Rebello et
// al., ATC'20). This process never retries the sync, and leaves a mark for the next one. On finding
// the mark, recovery rewrites the log's tail to dirty the pages, so that a sync means something
// again.
//
// There's no mark if the process was killed during the failing sync, or couldn't create the file.
// So if acknowledgements promise durability, the tail is rewritten after every unclean shutdown
// (`mayLackMark`). Recovery reads that part anyway.
//
// The mark needs no sync: a power failure that loses it also loses the pages it warns about.

import { need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, borrowing, disk } from "../../runtime/routine.ts";
import { unlinkIfThere, writeAll, writeDerivedFile } from "../disk-steps.ts";
import { LOG_SUFFIX } from "../file-names.ts";
import type { ScanStart } from "./recovery.ts";
import type { LogState } from "../log/state.ts";

export const SUSPECT_TAIL_FILE = "gofka-suspect-tail";

/**
 * Small enough to be written synchronously (real-disk/writes.ts), so one buffer is reused. Larger
 * writes wait for the thread pool, and a thousand logs opening at once would each hold a buffer.
 */
const CHUNK_BYTES = 128 * 1024;

/** Creates the mark. Best effort. */
export function* markSuspectTail(directory: string): Routine<void> {
  yield* attempt(writeDerivedFile(`${directory}/${SUSPECT_TAIL_FILE}`, new Uint8Array(0)));
}

/** Rewrites and syncs everything from where recovery started, then removes the mark. */
export function* rewriteTail(state: LogState, start: ScanStart): Routine<void> {
  for (const [index, segment] of state.segments.slice(start.index).entries()) {
    const path = segment.path(LOG_SUFFIX);
    let position = index === 0 ? start.position : 0;
    while (position < segment.sizeBytes) {
      const length = Math.min(CHUNK_BYTES, segment.sizeBytes - position);
      const read = yield* disk("read", { path, position, length });
      need(yield* borrowing(read, (bytes) => writeAll(path, position, [bytes])));
      position += length;
    }
    yield* disk("datasync", { path });
    segment.setSyncedBytes(segment.sizeBytes);
  }
  yield* unlinkIfThere(state.path(SUSPECT_TAIL_FILE));
}
