// Replaces segments with their compacted version. A crash at any point leaves either the old
// segments or the new one (Kafka's `LocalLog.replaceSegments` and `LogLoader`):
//
//   1. Rename the synced `.log.cleaned` to `.log.swap` and sync the directory. This is the commit
//      point: after a crash, recovery/directory-scan.ts finishes the swap.
//   2. Mark the old files for deletion, remove the first segment's indexes, and sync the directory.
//   3. Rename `.log.swap` over the first old segment and sync the directory.
//   4. Write the indexes, which can be rebuilt from the log.
//
// Reads continue meanwhile. After step 1 they use the new segment under its current name, and a
// read of an old segment sees `isReplaced` and restarts.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { failure, FaultRaised, need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import { unlinkIfThere } from "../disk-steps.ts";
import {
  CLEANED_SUFFIX,
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  SWAP_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from "../file-names.ts";
import { writeIndexes } from "../indexes/segment-indexes.ts";
import { markForDeletion } from "../log/retention.ts";
import type { LogState } from "../log/state.ts";
import { writeAborted } from "../producers/aborted-transactions.ts";
import type { Segment } from "../log/segment.ts";

/** Runs in the write queue. `cleaned` must have its indexes and a synced `.cleaned` file. */
export function* swapSegments(
  state: LogState,
  old: readonly Segment[],
  cleaned: Segment,
  nowMs: number,
): Routine<void> {
  const path = cleaned.path(LOG_SUFFIX);
  yield* disk("rename", { from: path + CLEANED_SUFFIX, to: path + SWAP_SUFFIX });
  // After a fault from here on, it's unknown which version is on disk.
  const finished = yield* attempt(finishSwap(state, old, cleaned, nowMs));
  if (!finished.ok) raiseAsBroken(finished);
}

function raiseAsBroken({ fault, detail }: Fault): never {
  throw new FaultRaised(
    failure("EIO", `swapping in a compacted segment failed partway: ${fault} ${detail}`),
  );
}

function* finishSwap(
  state: LogState,
  old: readonly Segment[],
  cleaned: Segment,
  nowMs: number,
): Routine<void> {
  const { directory } = state;
  yield* disk("syncDirectory", { path: directory });
  cleaned.setSwapSuffix(SWAP_SUFFIX);
  state.replaceSegments(old, cleaned);
  const [first, ...others] = old;
  for (const suffix of [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX]) {
    yield* unlinkIfThere(first!.path(suffix));
  }
  for (const segment of others) yield* markForDeletion(state, segment, nowMs);
  yield* disk("syncDirectory", { path: directory });

  const from = cleaned.path(LOG_SUFFIX);
  // New reads run after the rename, because the disk orders operations per path.
  cleaned.setSwapSuffix("");
  state.noteLayoutChanged();
  const renamed = yield* tryDisk("rename", { from, to: cleaned.path(LOG_SUFFIX) });
  if (!renamed.ok) {
    cleaned.setSwapSuffix(SWAP_SUFFIX);
    need(renamed);
  }
  // Must precede the next swap, since `finishSwaps` treats all swap files as a single swap.
  yield* disk("syncDirectory", { path: directory });
  const { indexes } = cleaned;
  yield* attempt(writeIndexes(cleaned, indexes!));
  state.cacheIndexes(cleaned, indexes!);
  yield* attempt(writeAborted(state));
}
