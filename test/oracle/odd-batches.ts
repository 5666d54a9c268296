// Batches that no current producer would send, but that a log can contain: extreme values in every
// field, offset gaps, empty batches, markers and unused attribute bits. All checksums are valid.
// odd-logs.ts records how Kafka treats them.

import type { Prng } from "../../src/base/prng.ts";
import { batchFromJson } from "../../protocol/src/kafka/json/batch.ts";
import { integerJson } from "../../protocol/src/kafka/json/text.ts";

const MAX = 2n ** 63n - 1n;
const MIN = -(2n ** 63n);
const SAFE = 2n ** 53n;
const NOW_MS = 1_700_000_000_000n;
const NOW_NS = NOW_MS * 1_000_000n;

/** Boundary values and their neighbors. */
export const times: readonly bigint[] = [
  ...[MIN, MIN + 1n, -SAFE - 1n, -SAFE, -2n, -1n, 0n, 1n],
  ...[NOW_MS, NOW_MS + 1n, NOW_NS, NOW_NS + 1n, SAFE - 1n, SAFE, SAFE + 1n, MAX - 1n, MAX],
];
const producerIds = [-1n, -1n, -1n, 0n, 7n, SAFE + 1n, MAX, -2n, MIN];
/** A producer id that only transactions use. */
const TRANSACTIONAL_ID = 1_000n;
const bytesOf = (text: string) => Buffer.from(text).toString("base64");
const headerKeys = ["", "h", "\u{1F980}", "\0", "h"];
const notText = Buffer.from([0xff, 0xfe, 0x80]).toString("base64");

type OddRecord = {
  readonly offsetDelta: number;
  readonly timestampDelta: bigint;
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly { readonly key: string; readonly value: string | null }[];
};

export type OddBatch = { readonly bytes: Uint8Array; readonly nextOffset: number };

const near = (prng: Prng): bigint => NOW_MS + BigInt(prng.below(100_000));
const wrapped = (value: bigint): bigint => BigInt.asIntN(64, value);

/** Returns consecutive batches. About half of their timestamps are ordinary. */
export function oddBatches(prng: Prng, count: number): OddBatch[] {
  const made: OddBatch[] = [];
  let offset = 0;
  for (let index = 0; index < count; index++) {
    const batch = oddBatch(prng, offset);
    made.push(batch);
    offset = batch.nextOffset + (prng.chance(0.2) ? prng.below(1_000) : 0);
  }
  return made;
}

function oddBatch(prng: Prng, baseOffset: number): OddBatch {
  if (prng.chance(0.1)) return marker(prng, baseOffset);
  const baseTimestamp = prng.chance(0.5) ? near(prng) : prng.pick(times);
  const records = prng.chance(0.1) ? [] : oddRecords(prng, baseTimestamp);
  const lastDelta = (records.at(-1)?.offsetDelta ?? 0) + (prng.chance(0.1) ? prng.below(9) : 0);
  const timestamps = records.map(({ timestampDelta }) => wrapped(baseTimestamp + timestampDelta));
  const largest = timestamps.reduce((most, each) => (each > most ? each : most), -1n);
  // 0x08 is LogAppendTime, and 0x40 is the delete horizon. Higher bits are unused.
  const bits = prng.chance(0.3) ? prng.pick([0x08, 0x40, 0x80, 0x0100, 0x4000]) : 0;
  const codec = records.length === 0 ? 0 : prng.pick([0, 0, 1, 2, 3, 4]);
  return built({
    baseOffset,
    attributes: bits | codec,
    lastOffsetDelta: lastDelta,
    baseTimestamp,
    maxTimestamp: prng.chance(0.7) ? largest : prng.pick(times),
    producerId: prng.pick(producerIds),
    records,
  });
}

function oddRecords(prng: Prng, baseTimestamp: bigint): OddRecord[] {
  let offsetDelta = prng.chance(0.1) ? prng.below(5) : 0;
  return Array.from({ length: 1 + prng.below(4) }, () => {
    const time = prng.chance(0.5) ? near(prng) : prng.pick(times);
    const record = {
      offsetDelta,
      timestampDelta: prng.chance(0.1) ? prng.pick(times) : wrapped(time - baseTimestamp),
      key: prng.chance(0.2) ? null : bytesOf(`key ${prng.below(9)}`),
      value: prng.chance(0.2) ? null : bytesOf("v".repeat(prng.below(60))),
      headers: Array.from({ length: prng.chance(0.3) ? prng.below(3) : 0 }, () => ({
        key: prng.chance(0.3) ? notText : bytesOf(prng.pick(headerKeys)),
        value: prng.chance(0.5) ? null : notText,
      })),
    };
    offsetDelta += prng.chance(0.1) ? 1 + prng.below(9) : 1;
    return record;
  });
}

/**
 * A transaction marker. The key is version and type. The value is version and coordinator epoch.
 */
function marker(prng: Prng, baseOffset: number): OddBatch {
  const key = Buffer.from([0, 0, 0, prng.below(2)]).toString("base64");
  const value = Buffer.from([0, 0, 0, 0, 0, 5]).toString("base64");
  const baseTimestamp = prng.pick(times);
  return built({
    baseOffset,
    attributes: 0x30,
    lastOffsetDelta: 0,
    baseTimestamp,
    maxTimestamp: baseTimestamp,
    producerId: TRANSACTIONAL_ID,
    records: [{ offsetDelta: 0, timestampDelta: 0n, key, value, headers: [] }],
  });
}

type Fields = {
  readonly baseOffset: number;
  readonly attributes: number;
  readonly lastOffsetDelta: number;
  readonly baseTimestamp: bigint;
  readonly maxTimestamp: bigint;
  readonly producerId: bigint;
  readonly records: readonly OddRecord[];
};

function built(fields: Fields): OddBatch {
  const hasSequence = fields.producerId >= 0n && fields.producerId !== TRANSACTIONAL_ID;
  const json = {
    ...fields,
    baseTimestamp: integerJson(fields.baseTimestamp),
    maxTimestamp: integerJson(fields.maxTimestamp),
    producerId: integerJson(fields.producerId),
    records: fields.records.map((record) => ({
      ...record,
      timestampDelta: integerJson(record.timestampDelta),
    })),
    partitionLeaderEpoch: 0,
    magic: 2,
    crc: 0,
    producerEpoch: fields.producerId >= 0n ? 0 : -1,
    baseSequence: hasSequence ? 0 : -1,
  };
  const bytes = batchFromJson(json, "bytes");
  return { bytes, nextOffset: fields.baseOffset + fields.lastOffsetDelta + 1 };
}
