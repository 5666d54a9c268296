// What a consumer with read_committed makes of a fetch: the batches of aborted transactions are left out by the list
// that came with them. Made anew here, so that a fault of the client's is not mistaken for one of the broker's.

import {
  batchSizeAt,
  isControl,
  isTransactional,
  lastOffsetOf,
  nextOffsetOf,
  producerIdOf,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { ShownRecord } from "../checkers/transactions.ts";

export type AbortedTransaction = { readonly producerId: number; readonly firstOffset: number };

export type CommittedRecords = {
  readonly records: readonly ShownRecord[];
  readonly nextOffset: number;
};

const decoder = new TextDecoder();

export function committedRecords(
  bytes: Uint8Array,
  fetchOffset: number,
  aborted: readonly AbortedTransaction[],
): CommittedRecords {
  const waiting = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  const open = new Set<number>();
  const records: ShownRecord[] = [];
  let nextOffset = fetchOffset;
  for (let at = 0; at < bytes.byteLength;) {
    const size = batchSizeAt(bytes, at);
    if (size <= 0 || at + size > bytes.byteLength) break;
    while (waiting.length > 0 && waiting[0]!.firstOffset <= lastOffsetOf(bytes, at)) {
      open.add(waiting.shift()!.producerId);
    }
    const producerId = producerIdOf(bytes, at);
    if (isControl(bytes, at)) {
      if (isAbort(bytes, at)) open.delete(producerId);
    } else if (!isTransactional(bytes, at) || !open.has(producerId)) {
      for (const { offset, value } of recordsOf(bytes, at)) {
        if (offset < fetchOffset) continue;
        records.push({ offset, text: decoder.decode(value ?? new Uint8Array(0)) });
      }
    }
    nextOffset = Math.max(nextOffset, nextOffsetOf(bytes, at));
    at += size;
  }
  return { records, nextOffset };
}

const ABORT = 0;

/** The key of a marker's only record is its version and its type. */
function isAbort(bytes: Uint8Array, at: number): boolean {
  for (const { key } of recordsOf(bytes, at)) {
    if (key !== null && key.byteLength === 4) return (key[2]! << 8) + key[3]! === ABORT;
  }
  return false;
}
