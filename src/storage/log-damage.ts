// Batches that have gone bad on disk, as readers meet them: up to where a damaged place goes, so that what lies behind
// it can be read, and whether a segment has any.

import { failure, need } from "../../protocol/src/base/outcome.ts";
import { batchSizeOf, lastOffsetOf } from "../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../runtime/routine.ts";
import { findBatch, scanBatches } from "./batch-scan.ts";
import { LOG_SUFFIX } from "./file-names.ts";
import type { LogState } from "./log-state.ts";
import type { DamagedRange } from "./log-types.ts";
import { isOldFormatAt, OLD_FORMAT_REASON } from "./old-format.ts";
import type { Segment } from "./segment.ts";

const GONE_BAD = "the checksum of a batch is wrong";

/** Reads the whole segment once, so that all of it is either known to be sound or to be damaged. */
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
    noteDamage(state, {
      fromOffset: bad.nextOffset,
      toOffset: leastOffset,
      path,
      fromPosition: bad.position,
      toPosition: from,
      reason: GONE_BAD,
    });
  }
  segment.trust(0, to);
  return "again";
}

/** The offset after the batch that ends at `at`; `none` when the bytes begin there. */
export function nextOffsetBefore(bytes: Uint8Array, at: number, none: number): number {
  let nextOffset = none;
  for (let before = 0; before < at; before += batchSizeOf(bytes, before)) {
    nextOffset = lastOffsetOf(bytes, before) + 1;
  }
  return nextOffset;
}

/**
 * The bytes at `position` are no sound batch. Remembers up to where, so that what follows can be read;
 * the fault is raised when what is asked for lies in between.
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
  // What lies before is not known exactly when nothing before was read: too little rather than too
  // much is taken for damaged.
  const least = leastOffset === segment.baseOffset && position > 0 ? offset : leastOffset;
  const reason = (yield* isOldFormatAt(path, position, to)) ? OLD_FORMAT_REASON : GONE_BAD;
  noteDamage(state, {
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

function noteDamage(state: LogState, range: DamagedRange): void {
  const isSame = (other: DamagedRange): boolean =>
    other.path === range.path && other.fromPosition === range.fromPosition;
  const known = state.damaged.find(isSame);
  const fromOffset = Math.min(range.fromOffset, known?.fromOffset ?? Infinity);
  state.damaged = state.damaged.filter((other) => other !== known);
  state.damaged.push({ ...range, fromOffset });
}
