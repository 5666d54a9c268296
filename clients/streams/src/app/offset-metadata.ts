// What is committed beside an offset: the latest timestamp of the partition, so that a task knows what time it is when it
// goes on elsewhere, and the times that its operators keep. In Java's format: a version, an int64, and if there are any such
// times their number, then for each its name and an int64; as base64.

import { CountedReader, CountedWriter } from "../state/counted-bytes.ts";

export type KeptTimes = ReadonlyMap<string, number>;

const PLAIN = 1;
const WITH_TIMES = 2;
/** The version and the partition's time. */
const LEAST_BYTES = 9;
/** More is refused by a broker whose `offset.metadata.max.bytes` nobody has raised. */
const LENGTH_MAX = 4096;

export function offsetMetadata(partitionTimeMs: number, kept: KeptTimes = new Map()): string {
  const plain = written(partitionTimeMs, new Map());
  if (kept.size === 0) return plain;
  const whole = written(partitionTimeMs, kept);
  return whole.length > LENGTH_MAX ? plain : whole;
}

function written(partitionTimeMs: number, kept: KeptTimes): string {
  const version = Uint8Array.of(kept.size === 0 ? PLAIN : WITH_TIMES);
  const writer = new CountedWriter().raw(version).int64(partitionTimeMs);
  if (kept.size > 0) writer.int32(kept.size);
  for (const [name, timeMs] of kept) writer.counted(Buffer.from(name)).int64(timeMs);
  return Buffer.from(writer.done()).toString("base64");
}

/** -1: nothing is known. Others may have written anything. */
export function partitionTimeOf(metadata: string | undefined): number {
  const read = Buffer.from(metadata ?? "", "base64");
  if (read.length < LEAST_BYTES) return -1;
  const timeMs = Number(read.readBigInt64BE(1));
  return Number.isSafeInteger(timeMs) ? Math.max(-1, timeMs) : -1;
}

/** By what the operators call them: of several partitions the latest. */
export function keptTimesOf(metadata: Iterable<string | undefined>): KeptTimes {
  const latest = new Map<string, number>();
  for (const each of metadata) {
    for (const [name, timeMs] of timesIn(Buffer.from(each ?? "", "base64"))) {
      latest.set(name, Math.max(timeMs, latest.get(name) ?? -1));
    }
  }
  return latest;
}

function timesIn(read: Buffer): [name: string, timeMs: number][] {
  if (read.length < LEAST_BYTES || read[0] !== WITH_TIMES) return [];
  const times: [string, number][] = [];
  try {
    const reader = new CountedReader(read.subarray(LEAST_BYTES));
    if (reader.isAtEnd) return [];
    for (let left = reader.int32(); left > 0; left -= 1) {
      times.push([Buffer.from(reader.bytes() ?? []).toString(), reader.int64()]);
    }
  } catch {
    return [];
  }
  return times.filter(([, timeMs]) => Number.isSafeInteger(timeMs));
}
