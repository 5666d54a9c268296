// A run of whole batches as a partition's log has them: where it ends. Only headers are looked at.
//
// Hot.

import { assert } from "../../../protocol/src/base/assert.ts";
import {
  batchSizeOf,
  leaderEpochOf,
  nextOffsetOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { LogPosition } from "./messages.ts";

/** `batches`: at least one, as a partition of this node has read them. */
export function endOfRun(batches: Uint8Array): LogPosition {
  let last = 0;
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) last = at;
  assert(last + batchSizeOf(batches, last) === batches.length, "a log was read in whole batches");
  return { endOffset: nextOffsetOf(batches, last), lastEpoch: leaderEpochOf(batches, last) };
}
