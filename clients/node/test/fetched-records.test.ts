// Decoding the bytes of a fetch response into records.

import assert from "node:assert/strict";
import { test } from "node:test";
import { readFetched } from "../src/fetched-records.ts";
import * as b from "../../../protocol/src/kafka/record-batch.ts";

const utf8 = new TextEncoder();
const drafts = (...texts: string[]) =>
  texts.map((text) => ({ value: utf8.encode(text), timestampMs: 5 }));
const joined = (...parts: Uint8Array[]) => new Uint8Array(Buffer.concat(parts));
const texts = ({ records }: { records: readonly b.RecordView[] }) =>
  records.map(({ value }) => new TextDecoder().decode(value!));

const first = b.buildBatch(drafts("a", "b"), { baseOffset: 10 });
const second = b.buildBatch(drafts("c"), { baseOffset: 12, compression: "lz4", leaderEpoch: 3 });
const marker = b.buildBatch(drafts("commit"), { baseOffset: 13, control: true, producerId: 4 });

test("returns the records from the fetch offset, without markers, and the next offset", () => {
  const read = readFetched(joined(first, second, marker), 11);
  assert.deepEqual(texts(read), ["b", "c"]);
  assert.deepEqual([read.nextOffset, read.damaged], [14, false]);
  // Each record has its batch's epoch. The result has the last batch's, even if that's a marker.
  const firstEpoch = b.leaderEpochOf(first);
  assert.deepEqual(
    read.records.map(({ leaderEpoch }) => leaderEpoch),
    [firstEpoch, 3],
  );
  assert.equal(read.leaderEpoch, b.leaderEpochOf(marker));
  assert.deepEqual(readFetched(new Uint8Array(0), 5), {
    records: [],
    leaderEpoch: -1,
    nextOffset: 5,
    damaged: false,
  });
});

test("skips only the records of aborted transactions", () => {
  const batch = (baseOffset: number, producerId: number, text: string, more = {}) =>
    b.buildBatch(drafts(text), { baseOffset, producerId, transactional: true, ...more });
  const log = joined(
    batch(0, 7, "aborted"),
    batch(1, 8, "committed"),
    b.buildBatch(drafts("plain"), { baseOffset: 2, producerId: 7 }),
    batch(3, 7, "abort", { control: true }),
    batch(4, 7, "next"),
    batch(5, 8, "commit", { control: true }),
    batch(6, 9, "aborted later"),
  );
  const aborted = [
    { producerId: 9, firstOffset: 6 },
    { producerId: 7, firstOffset: 0 },
  ];
  assert.deepEqual(texts(readFetched(log, 0, aborted)), ["committed", "plain", "next"]);
  // The aborted transaction starts before the fetch offset.
  const later = log.subarray(b.batchSizeOf(log));
  assert.deepEqual(texts(readFetched(later, 1, aborted)), ["committed", "plain", "next"]);
  assert.equal(texts(readFetched(log, 0)).length, 5);
});

test("leaves a partial batch for the next fetch", () => {
  for (let cut = 1; cut < second.length; cut++) {
    const read = readFetched(joined(first, second.subarray(0, cut)), 10);
    assert.deepEqual([texts(read), read.nextOffset, read.damaged], [["a", "b"], 12, false]);
  }
});

test("reports corruption, and returns the records before it", () => {
  const flipped = second.slice();
  flipped[70]! ^= 1;
  const wrongMagic = second.slice();
  wrongMagic[16] = 9;
  const hollow = second.slice(0, b.recordsAt);
  b.writeInt32(hollow, b.batchLengthAt, hollow.length - b.lengthOverhead);
  b.stampCrc(hollow);
  const short = b.buildBatch(drafts("x", "y"), { baseOffset: 12 });
  b.writeInt32(short, b.recordCountAt, 3);
  b.stampCrc(short);
  for (const bad of [flipped, wrongMagic, hollow, short]) {
    const read = readFetched(joined(first, bad, marker), 10);
    assert.deepEqual([texts(read), read.nextOffset, read.damaged], [["a", "b"], 12, true]);
  }
});

test("skips offsets removed by compaction", () => {
  const sparse = b.buildBatch(drafts("a"), { baseOffset: 0 });
  b.writeInt32(sparse, b.lastOffsetDeltaAt, 9);
  b.stampCrc(sparse);
  assert.equal(readFetched(sparse, 0).nextOffset, 10);
});
