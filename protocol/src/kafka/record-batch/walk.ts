// The walk over every record of a produced batch: lengths, offsets, timestamps and the presence of
// keys, as Kafka's LogValidator asks. It makes no object for a record and reads neither keys nor
// values.
//
// Most records are alike: every number in them fits one or two bytes and there are no headers. These
// are read by `skipSimple`, in about 10 ns; whatever does not look like one goes to `Walk.record`,
// which reads everything there can be and is the only one to complain.
//
// Timestamps are compared as deltas, in numbers. A batch that has one beyond 2^53 is walked over again, and
// its timestamps are judged one by one in 64 bits.
//
// Hot: once per produced record.

import { VarintReader } from "../../base/varint.ts";
import { ErrorCode } from "../error-codes.ts";
import type { BatchCheck, BatchRefusal, ProduceRules, RecordFault } from "./check-result.ts";
import { invalid, refuse } from "./check-result.ts";
import type { Timestamp } from "./header.ts";
import {
  baseTimestampOf,
  isLogAppendTime,
  maxTimestampOf,
  noTimestamp,
  recordCountOf,
} from "./header.ts";
import { readRecordTime } from "./records.ts";

/** Faults told one by one; a batch with more of them is refused all the same. */
const RECORD_FAULTS_MAX = 100;
/** What a varint of two bytes stays below, before its sign is taken off. */
const twoBytes = 0x4000;

/** Walks over the records that stand in `bytes` from `at` on; `batch` is the header they belong to. */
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
 * Where the record at `at` ends; -1 when it is not a simple one. Tells `walk` its timestamp delta and
 * whether it has a key. Reads past the end give `undefined`, which no comparison lets through.
 */
function skipSimple(bytes: Uint8Array, at: number, index: number, walk: Walk): number {
  let byte = bytes[at++]!;
  if (byte >= 0x80) byte = (byte & 0x7f) | (bytes[at++]! << 7);
  // Raw values that are even are not negative.
  if (byte >= twoBytes || (byte & 1) !== 0) return -1;
  const end = at + (byte >>> 1);
  if (end > bytes.length) return -1;

  at += 1; // attributes, unused
  byte = bytes[at++]!;
  if (byte >= 0x80) byte = (byte & 0x7f) | (bytes[at++]! << 7);
  if (byte >= twoBytes) return -1;
  walk.delta = (byte >>> 1) ^ -(byte & 1);

  // The offset delta can have one value only, so its bytes can only be these.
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
  // What is left must be the count of headers: none.
  return at === end - 1 && bytes[at] === 0 ? end : -1;
}

/** The state of one walk; the only object it makes, but for what it finds wrong. */
class Walk {
  readonly count: number;
  readonly needsKeys: boolean;
  /** Bounds of the timestamps as deltas from the base timestamp. */
  readonly earliest: number;
  readonly latest: number;

  /** Of the record read last; 0 where no number holds it. */
  delta = 0;
  hasKey = false;
  refusal: BatchRefusal | undefined;

  readonly #reader: VarintReader;
  readonly #rules: ProduceRules;
  readonly #baseTimestamp: Timestamp;
  /** All records have this timestamp; `undefined`: each has its own. */
  readonly #appendTime: Timestamp | undefined;
  /** What the topic takes of timestamps that are the producer's. */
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

  /** Whether there are timestamps that numbers do not hold: known when all records have been read. */
  isWideAt(maxDelta: number): boolean {
    return this.#hasWideDelta || Number(this.#baseTimestamp) + maxDelta > Number.MAX_SAFE_INTEGER;
  }

  /** Reads any record at all. Where it ends; -1 when it is none, and `refusal` says why. */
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
      return this.#refuse(`record ${index} of the batch has another offset delta than ${index}`);
    }
    const keyLength = skipBytes(reader, end);
    const valueLength = skipBytes(reader, end);
    this.hasKey = keyLength >= 0;
    if (keyLength < -1 || valueLength < -1 || !skipHeaders(reader, end) || reader.at !== end) {
      return this.#refuse(`the lengths in record ${index} of the batch do not fit one another`);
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

  /** Something about the record read last is not as the topic wants it. */
  judge(index: number): void {
    if (this.needsKeys && !this.hasKey) {
      return this.#fault(index, "the topic is compacted, and the record has no key");
    }
    const timestamp = Number(this.#baseTimestamp) + this.delta;
    if (timestamp !== noTimestamp) this.#outOfBounds(index, timestamp);
  }

  /** The records from `at` on have been read; what is left are their timestamps. */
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

  /** By Java's arithmetic, which wraps (`LogValidator.recordHasInvalidTimestamp`): far too early is too late. */
  #isOut(timestamp: Timestamp): boolean {
    const { nowMs, beforeMaxMs, afterMaxMs } = this.#rules;
    const ageMs = BigInt.asIntN(64, BigInt(nowMs) - BigInt(timestamp));
    const isTooEarly = beforeMaxMs < Number.MAX_SAFE_INTEGER && ageMs > beforeMaxMs;
    const isTooLate = afterMaxMs < Number.MAX_SAFE_INTEGER && -ageMs > afterMaxMs;
    return isTooEarly || isTooLate;
  }

  /** A producer may mark its batch with LogAppendTime only where the node takes the mark off again. */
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
      `the timestamp ${timestamp} is outside of ${bounds}, which message.timestamp.before.max.ms and message.timestamp.after.max.ms allow`,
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

/** Moves past a length and its bytes. Gives the length, -1 for null, -2 for one that cannot be. */
function skipBytes(reader: VarintReader, end: number): number {
  const length = reader.varint();
  if (reader.bad || length < -1 || length > end - reader.at) return -2;
  if (length > 0) reader.at += length;
  return length;
}

function skipHeaders(reader: VarintReader, end: number): boolean {
  const count = reader.varint();
  // A header takes two bytes at least.
  if (reader.bad || count < 0 || count * 2 > end - reader.at) return false;
  for (let i = 0; i < count; i++) {
    if (skipBytes(reader, end) < 0) return false;
    if (skipBytes(reader, end) < -1) return false;
  }
  return true;
}
