// Validates a produced batch before the node stores it, with the checks of Kafka's ProduceRequest,
// UnifiedLog and LogValidator. `checkHeader` and `checkRecords` are separate steps, because the
// records of a large batch may be checked on a job thread (jobs.ts).
//
// Hot path: runs for every produced batch and record.

import { VarintReader } from "../../base/varint.ts";
import { decompressBriefly } from "../../codec/compression.ts";
import { isLinkedLz4 } from "../../codec/lz4.ts";
import { ErrorCode } from "../error-codes.ts";
import type { Timestamp } from "./header.ts";
import {
  attributesOf,
  baseOffsetOf,
  baseSequenceOf,
  baseTimestampOf,
  batchSizeAt,
  codecOf,
  hasExactNumbers,
  impossibleBatch,
  isControl,
  isCrcRight,
  isLogAppendTime,
  lastOffsetDeltaOf,
  magicAt,
  magicOf,
  maxTimestampOf,
  noProducerId,
  noTimestamp,
  producerIdOf,
  recordCountOf,
  recordsAt,
} from "./header.ts";
import { codecNameOf, recordBytesOf } from "./compression.ts";
import { readRecordTime } from "./records.ts";

/** Holds only numbers, strings and booleans, so that it can be passed to a job as is. */
export type ProduceRules = {
  readonly maxMessageBytes: number;
  readonly segmentBytes: number;
  /** If true, every record needs a key. */
  readonly compacted: boolean;
  readonly timestampType: "CreateTime" | "LogAppendTime";
  readonly beforeMaxMs: number;
  readonly afterMaxMs: number;
  readonly nowMs: number;
  /** True for Produce version 7 and later. */
  readonly zstdAllowed: boolean;
  /** Maximum size of a batch after decompression. */
  readonly inflatedBytesMax: number;
  /**
   * Set for a coordinator's transactional offsets, which have a producer id but no sequence
   * numbers.
   */
  readonly mayLackSequence?: boolean;
};

export type RecordFault = { readonly batchIndex: number; readonly message: string };

export type BatchRefusal = {
  readonly ok: false;
  readonly errorCode: ErrorCode;
  readonly message: string;
  readonly recordErrors: readonly RecordFault[];
};

export type BatchAccepted = {
  readonly ok: true;
  readonly recordCount: number;
  /**
   * Largest record timestamp, and the first record that has it. -1 and 0 if no record has a
   * timestamp.
   */
  readonly maxTimestamp: Timestamp;
  readonly maxTimestampIndex: number;
};

export type BatchCheck = BatchAccepted | BatchRefusal;

export function refuse(
  errorCode: ErrorCode,
  message: string,
  recordErrors: readonly RecordFault[] = [],
): BatchRefusal {
  return { ok: false, errorCode, message, recordErrors };
}

/** Builds a non-retriable refusal. */
export function invalid(message: string): BatchRefusal {
  return refuse(ErrorCode.INVALID_RECORD, message);
}

// ---------------------------------------------------------------- header and payload

/** Runs all checks on a produced batch. */
export function checkProducedBatch(batch: Uint8Array, rules: ProduceRules): BatchCheck {
  return checkHeader(batch, rules) ?? checkRecords(batch, rules);
}

/** Checks the header and the checksum. */
export function checkHeader(batch: Uint8Array, rules: ProduceRules): BatchRefusal | undefined {
  if (batch.byteLength > magicAt && magicOf(batch) < 2) {
    return invalid(
      `record format ${magicOf(batch)} is not supported; use a client for Kafka 0.11 or newer, which writes format 2`,
    );
  }
  const size = batchSizeAt(batch, 0);
  if (size === impossibleBatch) {
    return refuse(ErrorCode.CORRUPT_MESSAGE, "the length or magic in the batch header is invalid");
  }
  if (size === 0) return invalid(`the batch is cut short after ${batch.byteLength} bytes`);
  if (size < batch.byteLength)
    return invalid(
      "a produce request may hold only one batch per partition, but this one holds more",
    );
  return checkCodec(batch, rules) ?? checkSize(size, rules) ?? checkFields(batch, rules);
}

function checkCodec(batch: Uint8Array, rules: ProduceRules): BatchRefusal | undefined {
  const codec = codecNameOf(batch);
  if (codec === undefined) {
    const message = `the batch has the unknown compression type ${codecOf(batch)} (attributes ${attributesOf(batch)})`;
    return refuse(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, message);
  }
  if (codec === "zstd" && !rules.zstdAllowed) {
    return refuse(
      ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      "zstd needs version 7 or newer of Produce requests",
    );
  }
  return undefined;
}

/** Checks the topic's size limits. Also used after recompression. */
export function checkSize(
  size: number,
  { maxMessageBytes, segmentBytes }: Pick<ProduceRules, "maxMessageBytes" | "segmentBytes">,
): BatchRefusal | undefined {
  if (size > maxMessageBytes) {
    const message = `the batch has ${size} bytes, but max.message.bytes allows ${maxMessageBytes}`;
    return refuse(ErrorCode.MESSAGE_TOO_LARGE, message);
  }
  if (size > segmentBytes) {
    const message = `the batch has ${size} bytes and does not fit in a segment: segment.bytes is ${segmentBytes}`;
    return refuse(ErrorCode.RECORD_LIST_TOO_LARGE, message);
  }
  return undefined;
}

function checkFields(batch: Uint8Array, rules: ProduceRules): BatchRefusal | undefined {
  if (!isCrcRight(batch)) {
    return refuse(ErrorCode.CORRUPT_MESSAGE, "the checksum of the batch is wrong");
  }
  if (!hasExactNumbers(batch))
    return invalid("the base offset or the producer id of the batch is above 2^53");
  if (baseOffsetOf(batch) !== 0) {
    return invalid(
      `the base offset of the batch is ${baseOffsetOf(batch)}, but producers have to send 0`,
    );
  }
  const count = recordCountOf(batch);
  if (count <= 0 || lastOffsetDeltaOf(batch) !== count - 1) {
    return invalid(
      `the batch's header has ${count} records, which does not match its last offset delta ${lastOffsetDeltaOf(batch)}`,
    );
  }
  if (isControl(batch)) return invalid("clients may not write control batches");
  const producerId = producerIdOf(batch);
  if (producerId > noProducerId && baseSequenceOf(batch) < 0 && rules.mayLackSequence !== true) {
    return invalid(
      `producer ${producerId} sent the invalid sequence number ${baseSequenceOf(batch)}`,
    );
  }
  return undefined;
}

/** Checks the records. The header must have been checked already. */
export function checkRecords(batch: Uint8Array, rules: ProduceRules): BatchCheck {
  const codec = codecNameOf(batch);
  if (codec === "none") return walkRecords(batch, recordsAt, batch, rules);
  // Java clients can't read linked blocks, and Kafka rejects them too (Lz4BlockInputStream).
  if (codec === "lz4" && isLinkedLz4(batch.subarray(recordsAt))) {
    return invalid(
      "the lz4 blocks of the batch depend on one another, which Kafka's format does not allow",
    );
  }
  const inflated = recordBytesOf(batch, 0, rules.inflatedBytesMax, decompressBriefly);
  if (inflated.ok) return walkRecords(inflated.value, 0, batch, rules);
  if (inflated.fault === "tooLarge") return refuse(ErrorCode.MESSAGE_TOO_LARGE, tooMuch(rules));
  // Not CORRUPT_MESSAGE, which is retriable: the checksum matched, so a retry would send the same
  // bytes.
  return invalid(inflated.detail);
}

function tooMuch({ inflatedBytesMax, maxMessageBytes }: ProduceRules): string {
  const bound = `more than ${inflatedBytesMax} bytes when it is decompressed`;
  return `the batch has ${bound}, a limit derived from max.message.bytes=${maxMessageBytes}`;
}

// ---------------------------------------------------------------- records
//
// One pass checks each record's lengths, offset, timestamp and key presence, without allocating or
// reading keys and values. Most records are simple: every number fits one or two bytes and there are
// no headers. `skipSimple` reads those in about 10 ns. All others go to `Walk.record`, which handles
// every case and reports the errors.
//
// Timestamps are compared as deltas, using numbers. A batch with a timestamp beyond 2^53 gets a
// second pass in 64-bit arithmetic.

/** Maximum number of record errors to report. A batch with more is still rejected. */
const RECORD_FAULTS_MAX = 100;
/** Upper bound (exclusive) of a two-byte varint, before zigzag decoding. */
const twoBytes = 0x4000;

/** Checks the records in `bytes`, starting at `at`. `batch` supplies their header. */
export function walkRecords(
  bytes: Uint8Array,
  at: number,
  batch: Uint8Array,
  rules: ProduceRules,
  isWide = typeof baseTimestampOf(batch) === "bigint",
): BatchCheck {
  const from = at;
  const walk = new Walk(bytes, batch, rules, isWide);
  const { count, needsKeys, earliest, latest } = walk;
  let maxDelta = -Infinity;
  let maxIndex = 0;
  for (let index = 0; index < count; index++) {
    let next = skipSimple(bytes, at, index, walk);
    if (next < 0) {
      next = walk.record(at, index);
      if (next < 0) return walk.refusal!;
    }
    at = next;
    const { delta } = walk;
    if (delta > maxDelta) {
      maxDelta = delta;
      maxIndex = index;
    }
    if (delta < earliest || delta > latest || (needsKeys && !walk.hasKey)) walk.judge(index);
  }
  if (at !== bytes.length) {
    return invalid(
      `${bytes.length - at} bytes follow the ${count} records that the batch's header counts`,
    );
  }
  if (isWide) return walk.wideResult(from);
  if (walk.isWideAt(maxDelta)) return walkRecords(bytes, from, batch, rules, true);
  return walk.result(maxDelta, maxIndex);
}

/**
 * Fast path: returns the end of the record at `at`, or -1 if it's not a simple record. Stores its
 * timestamp delta and key presence in `walk`. Out-of-bounds reads yield `undefined`, which makes
 * the checks fail.
 */
function skipSimple(bytes: Uint8Array, at: number, index: number, walk: Walk): number {
  let byte = bytes[at++]!;
  if (byte >= 0x80) byte = (byte & 0x7f) | (bytes[at++]! << 7);
  // In zigzag encoding, even values are non-negative.
  if (byte >= twoBytes || (byte & 1) !== 0) return -1;
  const end = at + (byte >>> 1);
  if (end > bytes.length) return -1;

  at += 1; // attributes, unused
  byte = bytes[at++]!;
  if (byte >= 0x80) byte = (byte & 0x7f) | (bytes[at++]! << 7);
  if (byte >= twoBytes) return -1;
  walk.delta = (byte >>> 1) ^ -(byte & 1);

  // The offset delta must equal the index, so compare its bytes directly.
  const offset = index << 1;
  if (offset < 0x80) {
    if (bytes[at++] !== offset) return -1;
  } else if (offset < twoBytes) {
    if (bytes[at] !== ((offset & 0x7f) | 0x80) || bytes[at + 1] !== offset >>> 7) return -1;
    at += 2;
  } else {
    if (bytes[at] !== ((offset & 0x7f) | 0x80) || bytes[at + 2] !== offset >>> 14) return -1;
    if (bytes[at + 1] !== (((offset >>> 7) & 0x7f) | 0x80)) return -1;
    at += 3;
  }

  byte = bytes[at++]!;
  walk.hasKey = byte !== 1;
  if (byte !== 1) {
    if (byte >= 0x80) byte = (byte & 0x7f) | (bytes[at++]! << 7);
    if (byte >= twoBytes || (byte & 1) !== 0) return -1;
    at += byte >>> 1;
    if (at >= end) return -1;
  }
  byte = bytes[at++]!;
  if (byte !== 1) {
    if (byte >= 0x80) byte = (byte & 0x7f) | (bytes[at++]! << 7);
    if (byte >= twoBytes || (byte & 1) !== 0) return -1;
    at += byte >>> 1;
  }
  // The only remaining byte must be a header count of zero.
  return at === end - 1 && bytes[at] === 0 ? end : -1;
}

/**
 * The state of one pass over a batch. Apart from errors, it's the only object that the pass
 * allocates.
 */
class Walk {
  readonly count: number;
  readonly needsKeys: boolean;
  /** Allowed timestamp range, as deltas from the base timestamp. */
  readonly earliest: number;
  readonly latest: number;

  /** Timestamp delta of the last record read, or 0 if it doesn't fit a number. */
  delta = 0;
  hasKey = false;
  refusal: BatchRefusal | undefined;

  readonly #reader: VarintReader;
  readonly #rules: ProduceRules;
  readonly #baseTimestamp: Timestamp;
  /** The timestamp of all records with LogAppendTime, otherwise undefined. */
  readonly #appendTime: Timestamp | undefined;
  /** The topic's allowed range for producer timestamps. */
  readonly #earliestMs: number;
  readonly #latestMs: number;
  readonly #hasOwnTimes: boolean;
  #hasWideDelta = false;
  readonly #faults: RecordFault[] = [];
  #badTimestamps = 0;

  constructor(bytes: Uint8Array, batch: Uint8Array, rules: ProduceRules, isWide: boolean) {
    this.count = recordCountOf(batch);
    this.needsKeys = rules.compacted;
    this.#reader = new VarintReader(bytes);
    this.#rules = rules;
    this.#baseTimestamp = baseTimestampOf(batch);
    this.#appendTime = isLogAppendTime(batch) ? maxTimestampOf(batch) : undefined;
    const { nowMs, beforeMaxMs, afterMaxMs } = rules;
    this.#earliestMs = beforeMaxMs >= Number.MAX_SAFE_INTEGER ? -Infinity : nowMs - beforeMaxMs;
    this.#latestMs = afterMaxMs >= Number.MAX_SAFE_INTEGER ? Infinity : nowMs + afterMaxMs;
    this.#hasOwnTimes = rules.timestampType === "CreateTime" && this.#appendTime === undefined;
    const isJudgedByDelta = this.#hasOwnTimes && !isWide;
    const baseTimestamp = Number(this.#baseTimestamp);
    this.earliest = isJudgedByDelta ? this.#earliestMs - baseTimestamp : -Infinity;
    this.latest = isJudgedByDelta ? this.#latestMs - baseTimestamp : Infinity;
  }

  /** True if some timestamp doesn't fit a number. Valid once all records have been read. */
  isWideAt(maxDelta: number): boolean {
    return this.#hasWideDelta || Number(this.#baseTimestamp) + maxDelta > Number.MAX_SAFE_INTEGER;
  }

  /**
   * Slow path: reads any record and returns its end. Returns -1 and sets `refusal` if it's
   * malformed.
   */
  record(at: number, index: number): number {
    const reader = this.#reader;
    reader.at = at;
    const length = reader.varint();
    const end = reader.at + length;
    if (reader.bad || length <= 0 || end > reader.bytes.length) {
      return this.#refuse(`record ${index} of ${this.count} is cut short`);
    }
    reader.at += 1; // attributes, unused
    this.delta = this.#readDelta();
    if (reader.varint() !== index || reader.bad) {
      return this.#refuse(`record ${index} of the batch has an offset delta other than ${index}`);
    }
    const keyLength = skipBytes(reader, end);
    const valueLength = skipBytes(reader, end);
    this.hasKey = keyLength >= 0;
    if (keyLength < -1 || valueLength < -1 || !skipHeaders(reader, end) || reader.at !== end) {
      return this.#refuse(`the lengths in record ${index} of the batch are inconsistent`);
    }
    return end;
  }

  #readDelta(): number {
    const reader = this.#reader;
    const { at } = reader;
    const delta = reader.varlong();
    if (!reader.bad) return delta;
    reader.bad = false;
    reader.at = at;
    reader.exactVarlong();
    this.#hasWideDelta = true;
    return 0;
  }

  /**
   * Records the error for the last record read, which lacks a key or has an out-of-range timestamp.
   */
  judge(index: number): void {
    if (this.needsKeys && !this.hasKey) {
      return this.#fault(index, "the topic is compacted, and the record has no key");
    }
    const timestamp = Number(this.#baseTimestamp) + this.delta;
    if (timestamp !== noTimestamp) this.#outOfBounds(index, timestamp);
  }

  /**
   * Checks the timestamps in 64-bit arithmetic. The records starting at `at` are known to be well
   * formed.
   */
  wideResult(at: number): BatchCheck {
    const reader = this.#reader;
    reader.at = at;
    let latest: Timestamp = noTimestamp;
    let latestIndex = 0;
    for (let index = 0; index < this.count; index++) {
      const length = reader.varint();
      const end = reader.at + length;
      reader.at += 1;
      const timestamp = readRecordTime(reader, this.#baseTimestamp);
      reader.at = end;
      if (this.#hasOwnTimes && timestamp !== noTimestamp && this.#isOut(timestamp)) {
        this.#outOfBounds(index, timestamp);
      }
      if (timestamp <= latest) continue;
      latest = timestamp;
      latestIndex = index;
    }
    return this.#judged(latest, latestIndex);
  }

  result(maxDelta: number, maxIndex: number): BatchCheck {
    return this.#judged(Number(this.#baseTimestamp) + maxDelta, maxIndex);
  }

  #judged(latest: Timestamp, latestIndex: number): BatchCheck {
    const appendTime = this.#appendTime;
    if (appendTime !== undefined) this.#judgeAppendTime(appendTime);
    if (this.#badTimestamps > 0 || this.#faults.length > 0) {
      const code = this.#badTimestamps > 0 ? ErrorCode.INVALID_TIMESTAMP : ErrorCode.INVALID_RECORD;
      return refuse(code, "the batch has records that the topic does not accept", this.#faults);
    }
    const found = appendTime ?? latest;
    const recordCount = this.count;
    if (found <= noTimestamp) {
      return { ok: true, recordCount, maxTimestamp: noTimestamp, maxTimestampIndex: 0 };
    }
    const maxTimestampIndex = appendTime === undefined ? latestIndex : 0;
    return { ok: true, recordCount, maxTimestamp: found, maxTimestampIndex };
  }

  /**
   * Wraps like Java (`LogValidator.recordHasInvalidTimestamp`), so an extremely early timestamp is
   * rejected as too late.
   */
  #isOut(timestamp: Timestamp): boolean {
    const { nowMs, beforeMaxMs, afterMaxMs } = this.#rules;
    const ageMs = BigInt.asIntN(64, BigInt(nowMs) - BigInt(timestamp));
    const isTooEarly = beforeMaxMs < Number.MAX_SAFE_INTEGER && ageMs > beforeMaxMs;
    const isTooLate = afterMaxMs < Number.MAX_SAFE_INTEGER && -ageMs > afterMaxMs;
    return isTooEarly || isTooLate;
  }

  /**
   * A producer may set LogAppendTime only on a CreateTime topic, where the node clears the flag.
   */
  #judgeAppendTime(timestamp: Timestamp): void {
    const isRefused = this.#rules.timestampType === "LogAppendTime" || timestamp === noTimestamp;
    if (!isRefused && !this.#isOut(timestamp)) return;
    for (let index = 0; index < Math.min(this.count, RECORD_FAULTS_MAX); index++) {
      if (!isRefused) this.#outOfBounds(index, timestamp);
      else this.#badTimestamp(index, "only the broker may set LogAppendTime in a batch");
    }
  }

  #outOfBounds(index: number, timestamp: Timestamp): void {
    const bounds = `${this.#earliestMs} to ${this.#latestMs}`;
    this.#badTimestamp(
      index,
      `the timestamp ${timestamp} is outside the range ${bounds} set by message.timestamp.before.max.ms and message.timestamp.after.max.ms`,
    );
  }

  #badTimestamp(index: number, message: string): void {
    this.#badTimestamps += 1;
    this.#fault(index, message);
  }

  #fault(batchIndex: number, message: string): void {
    if (this.#faults.length < RECORD_FAULTS_MAX) this.#faults.push({ batchIndex, message });
  }

  #refuse(message: string): -1 {
    this.refusal = invalid(message);
    return -1;
  }
}

/**
 * Skips a length-prefixed field. Returns its length, -1 for null, or -2 if the length is invalid.
 */
function skipBytes(reader: VarintReader, end: number): number {
  const length = reader.varint();
  if (reader.bad || length < -1 || length > end - reader.at) return -2;
  if (length > 0) reader.at += length;
  return length;
}

function skipHeaders(reader: VarintReader, end: number): boolean {
  const count = reader.varint();
  // A header takes at least two bytes.
  if (reader.bad || count < 0 || count * 2 > end - reader.at) return false;
  for (let i = 0; i < count; i++) {
    if (skipBytes(reader, end) < 0) return false;
    if (skipBytes(reader, end) < -1) return false;
  }
  return true;
}
