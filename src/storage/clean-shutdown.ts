// Two files in a data directory that record how the node's last run ended: Kafka's clean shutdown
// file, and Gofka's boot mark.
//
// `.kafka_cleanshutdown` exists after a clean shutdown (Kafka's `CleanShutdownFileHandler`). It's
// read and removed before a run's first write.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { Routine } from "../runtime/routine.ts";
import { tryDisk } from "../runtime/routine.ts";
import { bytesOf } from "./text-file.ts";

export const CLEAN_SHUTDOWN_FILE = ".kafka_cleanshutdown";
const CLEAN_SHUTDOWN_BYTES_MAX = 4096;

/** The file has no broker epoch: it was written by Kafka before 3.7, or by an early Gofka. */
export const UNTOLD_EPOCH = -1;
/** The logs were closed cleanly but may have lost writes in an earlier run. Never a real epoch. */
export const DOUBTFUL_EPOCH = -2;

/** Like `DOUBTFUL_EPOCH`, for a directory that was copied from a running node. */
export const COPIED_EPOCH = -3;

export type CleanShutdown = {
  /** Broker epoch of the run that shut down. */
  readonly brokerEpoch: number;
};

export function encodeCleanShutdown({ brokerEpoch }: CleanShutdown): Uint8Array {
  return bytesOf(JSON.stringify({ version: 0, brokerEpoch }));
}

export function decodeCleanShutdown(bytes: Uint8Array): Outcome<CleanShutdown> {
  // Kafka before 3.7 leaves the file empty.
  if (bytes.length === 0) return success({ brokerEpoch: UNTOLD_EPOCH });
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    return failure("corrupt", "the clean shutdown file is not JSON");
  }
  if (typeof value !== "object" || value === null || !("version" in value)) {
    return failure("corrupt", "the clean shutdown file has no version");
  }
  const brokerEpoch = "brokerEpoch" in value ? value.brokerEpoch : UNTOLD_EPOCH;
  return success({
    brokerEpoch: Number.isSafeInteger(brokerEpoch) ? Number(brokerEpoch) : UNTOLD_EPOCH,
  });
}

/**
 * Returns null if the file is missing or unreadable. The logs are then recovered, which is safe.
 */
export function* readCleanShutdown(path: string): Routine<CleanShutdown | null> {
  const read = yield* tryDisk("read", { path, position: 0, length: CLEAN_SHUTDOWN_BYTES_MAX });
  const decoded = read.ok ? decodeCleanShutdown(read.value) : read;
  return decoded.ok ? decoded.value : null;
}
