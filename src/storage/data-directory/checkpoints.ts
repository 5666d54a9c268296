// Kafka's checkpoint files (`CheckpointFile`): a version, an entry count, and one entry per line.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { bytesOf, linesOf, wholeNumber } from "./text-file.ts";

const VERSION = 0;

export function encodeCheckpoint(entries: readonly string[]): Uint8Array {
  return bytesOf([VERSION, entries.length, ...entries, ""].join("\n"));
}

/** `parse` returns undefined for an invalid line. */
export function decodeCheckpoint<T>(
  bytes: Uint8Array,
  parse: (line: string) => T | undefined,
): Outcome<T[]> {
  const lines = linesOf(bytes);
  const version = wholeNumber(lines[0]);
  const count = wholeNumber(lines[1]);
  if (version !== VERSION)
    return failure("corrupt", `the checkpoint file has the unknown version ${lines[0]}`);
  if (count === null || count !== lines.length - 2) {
    return failure(
      "corrupt",
      `the checkpoint file has ${lines.length - 2} entries, but its second line says ${lines[1]}`,
    );
  }
  const entries: T[] = [];
  for (const line of lines.slice(2)) {
    const entry = parse(line);
    if (entry === undefined)
      return failure("corrupt", `the checkpoint file has an invalid line: ${line.slice(0, 80)}`);
    entries.push(entry);
  }
  return success(entries);
}

// ------------------------------------------------------------ offset checkpoints
//
// A data directory has four checkpoints with one offset per partition (Kafka's
// `OffsetCheckpointFile`). They're only hints, which readers must check against the logs.

export const RECOVERY_POINT_FILE = "recovery-point-offset-checkpoint";
export const LOG_START_FILE = "log-start-offset-checkpoint";
export const CLEANER_OFFSET_FILE = "cleaner-offset-checkpoint";
export const HIGH_WATERMARK_FILE = "replication-offset-checkpoint";

/** A larger checkpoint file is treated as corrupt. */
export const OFFSET_CHECKPOINT_BYTES_MAX = 64 * 1024 * 1024;

export type PartitionOffset = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
};

export function encodeOffsetCheckpoint(entries: readonly PartitionOffset[]): Uint8Array {
  return encodeCheckpoint(
    entries.map((entry) => `${entry.topic} ${entry.partition} ${entry.offset}`),
  );
}

export function decodeOffsetCheckpoint(bytes: Uint8Array): Outcome<PartitionOffset[]> {
  // Kafka creates these files empty.
  return bytes.length === 0 ? success([]) : decodeCheckpoint(bytes, parseEntry);
}

function parseEntry(line: string): PartitionOffset | undefined {
  const [topic, partitionText, offsetText, ...rest] = line.split(/\s+/);
  const partition = wholeNumber(partitionText);
  const offset = wholeNumber(offsetText);
  if (topic === undefined || topic === "" || rest.length > 0) return undefined;
  if (partition === null || partition < 0 || offset === null || offset < 0) return undefined;
  return { topic, partition, offset };
}
