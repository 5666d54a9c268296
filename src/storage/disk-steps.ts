// File helpers on top of the Disk port: write fully, read a small file, replace a file atomically.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, need, success } from "../../protocol/src/base/outcome.ts";
import type { Routine } from "../runtime/routine.ts";
import { disk, tryDisk } from "../runtime/routine.ts";
import { parentOf, TEMPORARY_SUFFIX } from "./file-names.ts";

export { attempt } from "../runtime/routine.ts";

/**
 * Writes all chunks or returns the fault. After a fault, the caller must truncate the partial
 * write.
 */
export function* writeAll(
  path: string,
  position: number,
  chunks: readonly Uint8Array[],
): Routine<Outcome<null>> {
  let wanted = 0;
  for (const chunk of chunks) wanted += chunk.length;
  let written = 0;
  while (written < wanted) {
    const rest = written === 0 ? chunks : restOf(chunks, written);
    const outcome = yield* tryDisk("write", { path, position: position + written, chunks: rest });
    if (!outcome.ok) return outcome;
    if (outcome.value.bytesWritten === 0)
      return failure("ENOSPC", `no space left on the disk to write ${path}`);
    // After a short write, the next write reports the error, unless space has been freed.
    written += outcome.value.bytesWritten;
  }
  return success(null);
}

function restOf(chunks: readonly Uint8Array[], written: number): Uint8Array[] {
  const rest: Uint8Array[] = [];
  let before = 0;
  for (const chunk of chunks) {
    const skipped = Math.min(Math.max(written - before, 0), chunk.length);
    if (skipped < chunk.length) rest.push(chunk.subarray(skipped));
    before += chunk.length;
  }
  return rest;
}

/**
 * Overwrites the file with `bytes`, neither atomically nor durably. Only for files that can be
 * validated and rebuilt.
 */
export function* writeDerivedFile(path: string, bytes: Uint8Array): Routine<void> {
  yield* createEmpty(path);
  if (bytes.length > 0) need(yield* writeAll(path, 0, [bytes]));
}

/** Creates the file, or truncates it if it exists. */
export function* createEmpty(path: string): Routine<void> {
  const created = yield* tryDisk("create", { path });
  if (!created.ok && created.fault === "EEXIST") yield* disk("truncate", { path, size: 0 });
  else need(created);
}

/** Returns null if the file is missing or larger than `bytesMax`. */
export function* readSmallFile(
  path: string,
  bytesMax: number,
): Routine<Uint8Array<ArrayBuffer> | null> {
  const size = yield* tryDisk("size", { path });
  if (!size.ok && size.fault === "ENOENT") return null;
  const length = need(size);
  return length > bytesMax ? null : yield* disk("read", { path, position: 0, length });
}

export function* unlinkIfThere(path: string): Routine<void> {
  const outcome = yield* tryDisk("unlink", { path });
  if (outcome.ok || outcome.fault !== "ENOENT") need(outcome);
}

/** Replaces a small file atomically and durably, like Kafka's `CheckpointFile.write`. */
export function* replaceFile(path: string, bytes: Uint8Array): Routine<void> {
  const temporary = path + TEMPORARY_SUFFIX;
  yield* writeDerivedFile(temporary, bytes);
  yield* disk("datasync", { path: temporary });
  yield* disk("rename", { from: temporary, to: path });
  yield* disk("syncDirectory", { path: parentOf(path) });
}
