// An update of a table, or a record, that is held back, with where it came from: the bytes that Kafka Streams has in the
// changelogs of its buffers.

import type { RecordPlace, StreamRecord } from "../record.ts";
import { readTime } from "../time-bytes.ts";
import { CountedReader, CountedWriter } from "./counted-bytes.ts";

export type HeldUpdate = {
  readonly timestamp: number;
  readonly place: RecordPlace | undefined;
  readonly headers: StreamRecord["headers"];
  /** What went on last of this key; before that, what its aggregate began with, where Kafka Streams writes that. */
  readonly sentValue: Uint8Array | null;
  /** Something has gone on. */
  readonly wasSent: boolean;
  readonly oldValue: Uint8Array | null;
  readonly newValue: Uint8Array | null;
  /** From when on it is held. */
  readonly timeMs: number;
};

/** Instead of the old value's length: it equals the one that went on last. */
const SAME = -2;
/** Behind the rest, where Kafka Streams no longer looks: the value has been sent. */
const SENT = Uint8Array.of(1);

export function writtenUpdate(update: HeldUpdate): Uint8Array {
  const { timestamp, place, headers, sentValue, oldValue, newValue, timeMs } = update;
  const { topic = "", partition = -1, offset = -1 } = place ?? {};
  const writer = new CountedWriter().int64(timestamp).int64(offset).counted(Buffer.from(topic));
  writer.int32(partition).headers(headers).counted(sentValue);
  const isSame =
    oldValue !== null && sentValue !== null && Buffer.compare(oldValue, sentValue) === 0;
  if (isSame) writer.int32(SAME);
  else writer.counted(oldValue);
  writer.counted(newValue).int64(timeMs);
  return (update.wasSent ? writer.raw(SENT) : writer).done();
}

export function readUpdate(row: Uint8Array): HeldUpdate {
  const reader = new CountedReader(row);
  const [timestamp, offset] = [reader.int64(), reader.int64()];
  const place = {
    topic: Buffer.from(reader.bytes() ?? []).toString(),
    partition: reader.int32(),
    offset,
  };
  const headers = reader.headers();
  const sentValue = reader.bytes();
  const old = reader.counted();
  const oldValue = old === SAME ? sentValue : typeof old === "number" ? null : old;
  const newValue = reader.bytes();
  const timeMs = reader.int64();
  const wasSent = !reader.isAtEnd;
  return { timestamp, place, headers, sentValue, wasSent, oldValue, newValue, timeMs };
}

export function timestampOfUpdate(row: Uint8Array): number {
  return readTime(row, 0);
}

/**
 * Rows were once written without the mark, and no value that an aggregate began with. Their records are told by their
 * timestamps: those of the updates.
 */
export function withMark(row: Uint8Array, writtenMs: number): Uint8Array {
  if (timestampOfUpdate(row) !== writtenMs) return row;
  const { sentValue, wasSent } = readUpdate(row);
  return sentValue === null || wasSent ? row : Buffer.concat([row, SENT]);
}
