// Kafka's checkpoint files (`CheckpointFile`): a version, an entry count, and one entry per line.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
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
      return failure(
        "corrupt",
        `the checkpoint file has an invalid line: ${line.slice(0, 80)}`,
      );
    entries.push(entry);
  }
  return success(entries);
}
