// Batches as a leader has sent them, one after another: each whole, its checksum right, none before the end of
// the one before and none of an earlier epoch. Between two there may be offsets without a record, for the
// leader's log may have been compacted.
//
// Hot.

import { batchSizeAt, isCrcRight } from "../../../../protocol/src/kafka/record-batch.ts";
import type { Batch } from "../../../storage/log.ts";
import { batchInfoAt } from "../../../storage/log.ts";

type Batches =
  | { readonly batches: readonly Batch[]; readonly problem?: never }
  | { readonly problem: string };

export function batchesIn(
  bytes: Uint8Array,
  from: number,
  epochs: { readonly latest: number; readonly leader: number },
): Batches {
  const batches: Batch[] = [];
  let nextOffset = from;
  let epoch = epochs.latest;
  for (let at = 0; at < bytes.length;) {
    const size = batchSizeAt(bytes, at);
    if (size <= 0) return { problem: "a batch is not whole" };
    if (!isCrcRight(bytes, at)) return { problem: "the checksum of a batch is wrong" };
    const info = batchInfoAt(bytes, at);
    const { baseOffset, lastOffset, leaderEpoch } = info;
    if (baseOffset < nextOffset || lastOffset < baseOffset) {
      return { problem: `batch ${baseOffset} to ${lastOffset} comes after offset ${nextOffset}` };
    }
    if (leaderEpoch < epoch || leaderEpoch > epochs.leader) {
      const problem = `batch ${baseOffset} is of epoch ${leaderEpoch}, not ${epoch} to ${epochs.leader}`;
      return { problem };
    }
    batches.push({ bytes: bytes.subarray(at, at + size), info });
    nextOffset = lastOffset + 1;
    epoch = leaderEpoch;
    at += size;
  }
  return { batches };
}
