// Handles corrupt batches that readers run into. Finds the end of each damaged range, so that the
// batches after it stay readable.

import { failure, need } from "../../../protocol/src/base/outcome.ts";
import { batchSizeOf, lastOffsetOf } from "../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../runtime/routine.ts";
import { findBatch, scanBatches } from "./batch-scan.ts";
import { LOG_SUFFIX } from "../file-names.ts";
import type { LogState } from "./state.ts";
import { isOldFormatAt, OLD_FORMAT_REASON } from "../recovery/old-format.ts";
import type { Segment } from "./segment.ts";

const BAD_CHECKSUM = "the checksum of a batch is wrong";

/** Scans the whole segment once, so that every byte is known to be either valid or damaged. */
export function* checkSegment(state: LogState, segment: Segment): Routine<"again"> {
  const path = segment.path(LOG_SUFFIX);
  const to = segment.sizeBytes;
  const bounds = state.boundsOf(segment);
  let from = 0;
  let leastOffset = segment.baseOffset;
  while (from < to) {
    const scan = { path, from, to, leastOffset, leastEpoch: -1, bounds, checkCrc: true };
    const bad = yield* scanBatches(scan, () => undefined);
    if (segment.isReplaced) break;
    if (bad.position >= to) break;
    const least = { leastOffset: bad.nextOffset, leastEpoch: bad.epoch };
    const next = yield* findBatch({ path, to, from: bad.position + 1, ...least });
    if (segment.isReplaced) break;
    from = next?.position ?? to;
    leastOffset = next?.baseOffset ?? Math.min(bounds.endOffset, state.logEndOffset);
    state.noteDamage({
      fromOffset: bad.nextOffset,
      toOffset: leastOffset,
      path,
      fromPosition: bad.position,
      toPosition: from,
      reason: BAD_CHECKSUM,
    });
  }
  segment.trust(0, to);
  return "again";
}

/** Returns the offset after the batch that ends at `at`, or `none` if `at` is 0. */
export function nextOffsetBefore(bytes: Uint8Array, at: number, none: number): number {
  let nextOffset = none;
  for (let before = 0; before < at; before += batchSizeOf(bytes, before)) {
    nextOffset = lastOffsetOf(bytes, before) + 1;
  }
  return nextOffset;
}

/**
 * Records the damaged range that starts at `position`. Raises a `corrupt` fault if it contains
 * `offset`.
 */
export function* skipDamage(
  state: LogState,
  segment: Segment,
  offset: number,
  position: number,
  leastOffset: number,
): Routine<"again"> {
  const path = segment.path(LOG_SUFFIX);
  const to = segment.sizeBytes;
  const next = yield* findBatch({ path, from: position + 1, to, leastOffset, leastEpoch: -1 });
  if (segment.isReplaced) return "again";
  const index = state.segments.indexOf(segment);
  const segmentEnd = index < 0 ? offset + 1 : state.endOf(index);
  const toOffset = next?.baseOffset ?? segmentEnd;
  // If no earlier batch was read, the range's first offset is unknown. Err on the side of a smaller
  // range.
  const least = leastOffset === segment.baseOffset && position > 0 ? offset : leastOffset;
  const reason = (yield* isOldFormatAt(path, position, to)) ? OLD_FORMAT_REASON : BAD_CHECKSUM;
  state.noteDamage({
    fromOffset: Math.min(least, toOffset - 1),
    toOffset,
    path,
    fromPosition: position,
    toPosition: next?.position ?? to,
    reason,
  });
  if (toOffset <= offset) return "again";
  return need(failure("corrupt", `${path} from byte ${position}: ${reason}`));
}
