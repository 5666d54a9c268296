// Filters a fetch like a `read_committed` consumer. The broker returns everything up to the last
// stable offset plus a list of aborted transactions, and the client skips their records (Kafka's
// `CompletedFetch`).

import {
  batchSizeOf,
  endMarkerAt,
  isControl,
  isTransactional,
  lastOffsetOf,
  producerIdOf,
  recordsOf,
} from "../../protocol/src/kafka/record-batch.ts";

type Aborted = { readonly producerId: number; readonly firstOffset: number };

export type Committed = { readonly records: readonly string[]; readonly nextOffset: number };

/** Returns one line per committed record, with its offset and value. */
export function committedOf(
  batches: Uint8Array,
  abortedTransactions: readonly Aborted[],
  fetchOffset: number,
): Committed {
  const aborted = [...abortedTransactions].sort((a, b) => a.firstOffset - b.firstOffset);
  const producers = new Set<number>();
  const records: string[] = [];
  let nextOffset = fetchOffset;
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    nextOffset = lastOffsetOf(batches, at) + 1;
    while (aborted[0] !== undefined && aborted[0].firstOffset < nextOffset) {
      producers.add(aborted.shift()!.producerId);
    }
    const producerId = producerIdOf(batches, at);
    if (isControl(batches, at)) {
      if (endMarkerAt(batches, at)?.isCommit === false) producers.delete(producerId);
      continue;
    }
    if (isTransactional(batches, at) && producers.has(producerId)) continue;
    for (const { offset, value } of recordsOf(batches, at)) {
      if (offset >= fetchOffset) records.push(`${offset} ${Buffer.from(value!).toString()}`);
    }
  }
  return { records, nextOffset };
}
