// `.kafka_cleanshutdown`: there when the last stop of the node was in good order
// (`CleanShutdownFileHandler` of Kafka). It is read and removed before the first write of a run.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { Routine } from "../runtime/routine.ts";
import { tryDisk } from "../runtime/routine.ts";
import { bytesOf } from "./text-file.ts";

export const CLEAN_SHUTDOWN_FILE = ".kafka_cleanshutdown";
const CLEAN_SHUTDOWN_BYTES_MAX = 4096;

/** In marks of Kafka before 3.7 and of Gofka before broker epochs were written. */
export const UNTOLD_EPOCH = -1;
/** The logs are closed, and may lack what was written before an earlier run ended. No broker has this epoch. */
export const DOUBTFUL_EPOCH = -2;

/** The same for a directory that is a copy of a running node's. */
export const COPIED_EPOCH = -3;

export type CleanShutdown = {
  /** Broker epoch of the run that ended. */
  readonly brokerEpoch: number;
};

export function encodeCleanShutdown({ brokerEpoch }: CleanShutdown): Uint8Array {
  return bytesOf(JSON.stringify({ version: 0, brokerEpoch }));
}

export function decodeCleanShutdown(bytes: Uint8Array): Outcome<CleanShutdown> {
  // Kafka before 3.7 left the file empty.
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

/** Null also when the mark can't be read: then the logs are checked, which harms nobody. */
export function* readCleanShutdown(path: string): Routine<CleanShutdown | null> {
  const read = yield* tryDisk("read", { path, position: 0, length: CLEAN_SHUTDOWN_BYTES_MAX });
  const decoded = read.ok ? decodeCleanShutdown(read.value) : read;
  return decoded.ok ? decoded.value : null;
}
