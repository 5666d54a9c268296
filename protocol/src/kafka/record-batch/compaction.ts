// The two record-level steps of compaction (Kafka's `MemoryRecords.filterTo` and `Cleaner`):
// hashing every key, and rebuilding batches without their obsolete records. The caller decides in
// between which records to remove.
//
// A rebuilt batch keeps its base and last offset, sequence numbers, producer and codec, as well as
// the offsets and timestamps of its remaining records. Control batches have no keys to compact.
//
// Compressed batches are decompressed on a job thread (jobs.ts).

import { joined } from "../../base/bytes.ts";
import type { HashKey } from "../../base/half-sip-hash.ts";
import { halfSipHash } from "../../base/half-sip-hash.ts";
import { failure, FaultRaised, need } from "../../base/outcome.ts";
import { VarintReader, writeExactVarlong, writeVarint, writeVarlong } from "../../base/varint.ts";
import { compress } from "../../codec/compression.ts";
import type { Timestamp } from "./header.ts";
import {
  attributesAt,
  baseOffsetOf,
  baseTimestampAt,
  baseTimestampOf,
  batchLengthAt,
  batchSizeAt,
  codecMask,
  deleteHorizonBit,
  isControl,
  isCrcRight,
  isLogAppendTime,
  lastOffsetDeltaOf,
  lengthOverhead,
  maxTimestampAt,
  noTimestamp,
  recordCountAt,
  recordCountOf,
  recordsAt,
  stampCrc,
  timestampOf,
  writeInt32,
  writeInt64,
  writeTimestamp,
} from "./header.ts";
import { codecNameOf, recordBytesOf } from "./compression.ts";
import { readRecordTime } from "./records.ts";

/** Length, attributes, two deltas, two empty fields and no headers. */
const RECORD_BYTES_MIN = 7;
const DELTA_BYTES_MAX = 10;
/** Maximum growth of a record when its timestamp delta changes, including its length prefix. */
const DELTA_BYTES_MORE_MAX = DELTA_BYTES_MAX;

/** True if compaction considers the batch's keys. */
export function hasKeys(batch: Uint8Array, at = 0): boolean {
  return !isControl(batch, at);
}

// ---------------------------------------------------------------- key digests

export const WORDS_PER_DIGEST = 4;
const BYTES_PER_ENTRY = WORDS_PER_DIGEST * 4 + 4 + 1;
export const HAS_KEY = 1;
export const HAS_VALUE = 2;

/** One entry per record, in order. Control batches are skipped. */
export type KeyDigests = {
  readonly words: Int32Array;
  /** Each record's offset relative to its batch's base offset. */
  readonly offsetDeltas: Int32Array;
  readonly flags: Uint8Array;
};

export function readKeyDigests(answer: Uint8Array): KeyDigests {
  const count = answer.byteLength / BYTES_PER_ENTRY;
  const { buffer, byteOffset } = answer.byteOffset % 4 === 0 ? answer : answer.slice();
  const deltasAt = count * WORDS_PER_DIGEST * 4;
  return {
    words: new Int32Array(buffer, byteOffset, count * WORDS_PER_DIGEST),
    offsetDeltas: new Int32Array(buffer, byteOffset + deltasAt, count),
    flags: new Uint8Array(buffer, byteOffset + deltasAt + count * 4, count),
  };
}

/** Reusable. Each use overwrites the previous contents. */
export class DigestWriter implements KeyDigests {
  words = new Int32Array(0);
  offsetDeltas = new Int32Array(0);
  flags = new Uint8Array(0);
  count = 0;

  reserve(more: number): void {
    const needed = this.count + more;
    if (needed <= this.flags.length) return;
    const capacity = Math.max(needed, this.flags.length * 2);
    const { words, offsetDeltas, flags } = this;
    this.words = new Int32Array(capacity * WORDS_PER_DIGEST);
    this.offsetDeltas = new Int32Array(capacity);
    this.flags = new Uint8Array(capacity);
    this.words.set(words);
    this.offsetDeltas.set(offsetDeltas);
    this.flags.set(flags);
  }

  finish(): Uint8Array {
    const { count } = this;
    const answer = new Uint8Array(count * BYTES_PER_ENTRY);
    const parts = readKeyDigests(answer);
    parts.words.set(this.words.subarray(0, count * WORDS_PER_DIGEST));
    parts.offsetDeltas.set(this.offsetDeltas.subarray(0, count));
    parts.flags.set(this.flags.subarray(0, count));
    return answer;
  }
}

/** Hashes the keys in a sequence of complete batches, verifying their checksums. */
export function digestKeys(
  batches: Uint8Array,
  keys: readonly [HashKey, HashKey],
  inflatedBytesMax: number,
  writer: DigestWriter,
): void {
  writer.count = 0;
  for (const at of soundBatches(batches)) {
    if (hasKeys(batches, at)) digestBatch(batches, at, keys, inflatedBytesMax, writer);
  }
}

function digestBatch(
  batches: Uint8Array,
  at: number,
  [first, second]: readonly [HashKey, HashKey],
  inflatedBytesMax: number,
  writer: DigestWriter,
): void {
  const bytes = need(recordBytesOf(batches, at, inflatedBytesMax));
  const count = countOf(batches, at, bytes);
  writer.reserve(count);
  const reader = new VarintReader(bytes);
  const deltaMax = lastOffsetDeltaOf(batches, at);
  let lastDelta = -1;
  for (let index = 0; index < count; index++) {
    const end = endOfRecord(reader, index);
    reader.at += 1;
    skipVarlong(reader);
    const delta = reader.varint();
    const keyLength = reader.varint();
    const keyAt = reader.at;
    reader.at += Math.max(keyLength, 0);
    const valueLength = reader.varint();
    const isWrong = keyLength < -1 || valueLength < -1 || reader.at > end;
    if (reader.bad || isWrong || delta <= lastDelta || delta > deltaMax) corrupt(index);
    lastDelta = delta;
    const slot = writer.count++;
    writer.offsetDeltas[slot] = delta;
    writer.flags[slot] = (keyLength >= 0 ? HAS_KEY : 0) | (valueLength >= 0 ? HAS_VALUE : 0);
    if (keyLength >= 0) {
      const word = slot * WORDS_PER_DIGEST;
      halfSipHash(bytes, keyAt, keyAt + keyLength, first, writer.words, word);
      halfSipHash(bytes, keyAt, keyAt + keyLength, second, writer.words, word + 2);
    }
    reader.at = end;
  }
  if (reader.at !== bytes.length) corrupt(count);
}

/** Skips the timestamp without decoding it, since it may have any value. */
function skipVarlong(reader: VarintReader): void {
  const { bytes, end } = reader;
  let { at } = reader;
  while (at < end && bytes[at]! >= 0x80) at += 1;
  reader.at = at + 1;
}

/** Reads a record's length and returns its end position. */
function endOfRecord(reader: VarintReader, index: number): number {
  const length = reader.varint();
  const end = reader.at + length;
  if (reader.bad || length < RECORD_BYTES_MIN - 1 || end > reader.end) corrupt(index);
  return end;
}

function countOf(batches: Uint8Array, at: number, bytes: Uint8Array): number {
  const count = recordCountOf(batches, at);
  if (count < 0 || count * RECORD_BYTES_MIN > bytes.length) corrupt(0);
  return count;
}

function* soundBatches(batches: Uint8Array): Generator<number> {
  for (let at = 0; at < batches.length;) {
    const size = batchSizeAt(batches, at);
    if (size <= 0 || !isCrcRight(batches, at)) {
      const detail = `the checksum of the batch at offset ${baseOffsetOf(batches, at)} is wrong`;
      throw new FaultRaised(failure("corrupt", detail));
    }
    yield at;
    at += size;
  }
}

function corrupt(index: number): never {
  throw new FaultRaised(failure("corrupt", `record ${index} of a batch cannot be read`));
}

// ---------------------------------------------------------------- rebuilding batches

/** The action to take on a batch. */
export const Fate = {
  /** Keep it unchanged. */
  asItIs: 0,
  gone: 1,
  /** Keep only the header, to preserve its last offset or its producer's last sequence number. */
  empty: 2,
  /** Keep some records. A bitmap with one bit per record follows. */
  fewer: 3,
  /** Like `fewer`, and also set the delete horizon for its tombstones (KIP-534). */
  fewerWithHorizon: 4,
} as const;
export type Fate = (typeof Fate)[keyof typeof Fate];

/** `fates` has one byte per batch, followed by a bitmap if only some of its records are kept. */
export function rebuildBatches(
  batches: Uint8Array,
  fates: Uint8Array,
  deleteHorizonMs: number,
  inflatedBytesMax: number,
): Uint8Array {
  const made: Uint8Array[] = [];
  let fateAt = 0;
  for (const at of soundBatches(batches)) {
    const batch = batches.subarray(at, at + batchSizeAt(batches, at));
    const fate = fates[fateAt++];
    if (fate === Fate.asItIs) made.push(batch);
    else if (fate === Fate.empty) made.push(emptied(batch));
    else if (fate === Fate.fewer || fate === Fate.fewerWithHorizon) {
      const bits = fates.subarray(fateAt, fateAt + bytesOfBits(recordCountOf(batch)));
      fateAt += bits.length;
      const horizonMs = fate === Fate.fewerWithHorizon ? deleteHorizonMs : undefined;
      made.push(withFewer(batch, bits, horizonMs, inflatedBytesMax));
    }
  }
  return joined(made);
}

export function bytesOfBits(count: number): number {
  return Math.ceil(count / 8);
}

export function hasBit(bits: Uint8Array, index: number): boolean {
  return ((bits[index >>> 3]! >>> (index & 7)) & 1) === 1;
}

/** Like Kafka's `DefaultRecordBatch.writeEmptyHeader`: uncompressed, with no base timestamp. */
function emptied(batch: Uint8Array): Uint8Array {
  const header = batch.slice(0, recordsAt);
  const low = attributesAt + 1;
  header[low] = header[low]! & ~(codecMask | deleteHorizonBit);
  writeInt32(header, batchLengthAt, recordsAt - lengthOverhead);
  writeInt64(header, baseTimestampAt, noTimestamp);
  writeInt32(header, recordCountAt, 0);
  stampCrc(header);
  return header;
}

type Kept = {
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly maxTimestamp: Timestamp;
};

function withFewer(
  batch: Uint8Array,
  bits: Uint8Array,
  horizonMs: number | undefined,
  inflatedBytesMax: number,
): Uint8Array {
  // The codec is valid, because the records were already decompressed once.
  const codec = codecNameOf(batch)!;
  const baseTimestamp = horizonMs ?? baseTimestampOf(batch);
  const kept = keepRecords(batch, bits, baseTimestamp, inflatedBytesMax);
  const stored = compress(codec, kept.bytes);
  const made = new Uint8Array(recordsAt + stored.byteLength);
  made.set(batch.subarray(0, recordsAt));
  made.set(stored, recordsAt);
  if (horizonMs !== undefined) made[attributesAt + 1]! |= deleteHorizonBit;
  writeInt32(made, batchLengthAt, made.byteLength - lengthOverhead);
  writeTimestamp(made, baseTimestampAt, baseTimestamp);
  // With LogAppendTime, keep `maxTimestamp`, because readers use it for every record.
  if (!isLogAppendTime(batch)) writeTimestamp(made, maxTimestampAt, kept.maxTimestamp);
  writeInt32(made, recordCountAt, kept.count);
  stampCrc(made);
  return made;
}

/** Returns the records whose bit is set, encoded relative to `baseTimestamp`. */
function keepRecords(
  batch: Uint8Array,
  bits: Uint8Array,
  baseTimestamp: Timestamp,
  inflatedBytesMax: number,
): Kept {
  const bytes = need(recordBytesOf(batch, 0, inflatedBytesMax));
  const total = countOf(batch, 0, bytes);
  const baseBefore = baseTimestampOf(batch);
  const isSameBase = baseBefore === baseTimestamp;
  const kept = new Uint8Array(bytes.length + (isSameBase ? 0 : total * DELTA_BYTES_MORE_MAX));
  const reader = new VarintReader(bytes);
  let count = 0;
  let at = 0;
  let maxTimestamp: Timestamp = noTimestamp;
  for (let index = 0; index < total; index++) {
    const from = reader.at;
    const end = endOfRecord(reader, index);
    const attributes = bytes[reader.at++]!;
    const timestamp = readRecordTime(reader, baseBefore);
    if (reader.bad) corrupt(index);
    if (hasBit(bits, index)) {
      count += 1;
      if (timestamp > maxTimestamp) maxTimestamp = timestamp;
      if (isSameBase) {
        kept.set(bytes.subarray(from, end), at);
        at += end - from;
      } else {
        const delta = deltaBetween(baseTimestamp, timestamp);
        const deltaBytes = writeDelta(scratch, 0, delta);
        at = writeVarint(kept, at, 1 + deltaBytes + end - reader.at);
        kept[at++] = attributes;
        at = writeDelta(kept, at, delta);
        kept.set(bytes.subarray(reader.at, end), at);
        at += end - reader.at;
      }
    }
    reader.at = end;
  }
  return { bytes: kept.subarray(0, at), count, maxTimestamp };
}

const scratch = new Uint8Array(DELTA_BYTES_MAX);

function deltaBetween(base: Timestamp, timestamp: Timestamp): Timestamp {
  if (typeof base === "number" && typeof timestamp === "number") {
    const delta = timestamp - base;
    if (Number.isSafeInteger(delta)) return delta;
  }
  return timestampOf(BigInt(timestamp) - BigInt(base));
}

function writeDelta(bytes: Uint8Array, at: number, delta: Timestamp): number {
  return typeof delta === "number"
    ? writeVarlong(bytes, at, delta)
    : writeExactVarlong(bytes, at, delta);
}
