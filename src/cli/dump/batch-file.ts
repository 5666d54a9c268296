// Reads the batches of a segment or snapshot one at a time, so files of any size work.

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import {
  batchSizeOf,
  isOldMessage,
  recordsAt,
  magicOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { CommandError } from "../frame/errors.ts";

export type PlacedBatch = { readonly position: number; readonly batch: Uint8Array };

/** Throws a `CommandError` with the byte position if it finds anything but a batch. */
export function* batchesIn(path: string): Generator<PlacedBatch> {
  const file = open(path);
  try {
    const { size: end } = fstatSync(file);
    for (let position = 0; position < end;) {
      const left = end - position;
      const head = read(file, position, Math.min(left, recordsAt));
      // An active segment may be preallocated with zeros.
      if (head.every((byte) => byte === 0)) return;
      if (isOldMessage(head) && batchSizeOf(head) <= left) {
        throw new CommandError(
          `${path}: the records at byte ${position} use format ${magicOf(head)}, from before Kafka 0.11; read them from a Kafka broker with 'gofka consume'`,
        );
      }
      const size = head.length < recordsAt ? Infinity : batchSizeOf(head);
      if (size < recordsAt || magicOf(head) !== 2 || size > left) {
        const what =
          size > left && magicOf(head) === 2
            ? "incomplete batch"
            : "no valid batch (record format 2)";
        throw new CommandError(`${path}: ${what} at byte ${position}; ${left} bytes remain`);
      }
      yield { position, batch: read(file, position, size) };
      position += size;
    }
  } finally {
    closeSync(file);
  }
}

function open(path: string): number {
  try {
    const file = openSync(path, "r");
    if (fstatSync(file).isFile()) return file;
    closeSync(file);
  } catch (error) {
    throw new CommandError(`cannot read ${path}: ${(error as Error).message}`);
  }
  throw new CommandError(
    `${path} is not a file; pass the segments (*.log) or snapshots (*.checkpoint) inside it`,
  );
}

function read(file: number, position: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  let done = 0;
  while (done < length) {
    const count = readSync(file, bytes, done, length - done, position + done);
    // The file was truncated while being read.
    if (count === 0) break;
    done += count;
  }
  return bytes.subarray(0, done);
}
