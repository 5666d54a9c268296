// Two files in a data directory that record how the node's last run ended: Kafka's clean shutdown
// file, and Gofka's boot mark.
//
// `.kafka_cleanshutdown` exists after a clean shutdown (Kafka's `CleanShutdownFileHandler`). It's
// read and removed before a run's first write.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, need, success } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import { readSmallFile, unlinkIfThere, writeAll, writeDerivedFile } from "../disk-steps.ts";
import { bytesOf } from "./text-file.ts";

export const CLEAN_SHUTDOWN_FILE = ".kafka_cleanshutdown";
const CLEAN_SHUTDOWN_BYTES_MAX = 4096;

/** The file has no broker epoch: it was written by Kafka before 3.7, or by an early Gofka. */
export const UNKNOWN_EPOCH = -1;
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
  if (bytes.length === 0) return success({ brokerEpoch: UNKNOWN_EPOCH });
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    return failure("corrupt", "the clean shutdown file is not JSON");
  }
  if (typeof value !== "object" || value === null || !("version" in value)) {
    return failure("corrupt", "the clean shutdown file has no version");
  }
  const brokerEpoch = "brokerEpoch" in value ? value.brokerEpoch : UNKNOWN_EPOCH;
  return success({
    brokerEpoch: Number.isSafeInteger(brokerEpoch) ? Number(brokerEpoch) : UNKNOWN_EPOCH,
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

// ------------------------------------------------------------ boot mark
//
// `gofka-boot` records the OS boot ID under which a data directory has been written since the node
// last reported the directory's state to the cluster. If a killed node finds the same boot ID, none
// of its writes were lost. After a power failure, the ID differs.
//
// The mark also holds the broker epoch, and the identity of its own file, which reveals a restored
// copy. It's synced, because a power failure could otherwise bring back an earlier epoch and make
// the directory look like an old copy.

export const BOOT_MARK_FILE = "gofka-boot";
const BOOT_MARK_BYTES_MAX = 256;

/**
 * Returns the previous run's broker epoch, or null if there's no mark. `hasAllWritten` is true if
 * the OS hasn't rebooted since.
 */
export function* readBootMark(
  directory: string,
): Routine<{ brokerEpoch: number; hasAllWritten: boolean } | null> {
  const mark = yield* readMark(`${directory}/${BOOT_MARK_FILE}`);
  if (mark === null) return null;
  const brokerEpoch = isCopy(mark) ? COPIED_EPOCH : mark.epoch;
  return { brokerEpoch, hasAllWritten: mark.written === mark.now };
}

/** Whether the mark was written to a different file. A reboot only changes the ID's first field. */
export function isCopy({ written, now }: Mark & { readonly now: string }): boolean {
  const fileIn = (bootId: string): string => bootId.split(":").slice(1).join();
  return fileIn(written) !== fileIn(now);
}

type Mark = { readonly written: string; readonly epoch: number };

/** Returns a mark and its file's current boot ID, or null if it's missing, torn or unsupported. */
export function* readMark(path: string): Routine<(Mark & { readonly now: string }) | null> {
  const bootId = yield* tryDisk("bootId", { path });
  if (!bootId.ok || bootId.value === null) return null;
  const read = yield* attempt(readSmallFile(path, BOOT_MARK_BYTES_MAX));
  const mark = read.ok && read.value !== null ? decodeMark(read.value) : null;
  return mark && { ...mark, now: bootId.value };
}

export function decodeMark(bytes: Uint8Array): Mark | null {
  const [written = "", epoch = "", end] = new TextDecoder().decode(bytes).split("\n");
  return end === "" && /^\d{1,15}$/.test(epoch) ? { written, epoch: Number(epoch) } : null;
}

/** Best effort. Without the mark, a restart after a kill safely assumes a power failure. */
export function* leaveBootMark(directory: string, brokerEpoch: number): Routine<void> {
  const path = `${directory}/${BOOT_MARK_FILE}`;
  yield* attempt(writeMark(path, brokerEpoch));
}

export function* writeMark(path: string, brokerEpoch: number): Routine<void> {
  yield* writeDerivedFile(path, new Uint8Array(0));
  const bootId = yield* tryDisk("bootId", { path });
  if (!bootId.ok || bootId.value === null) return yield* unlinkIfThere(path);
  need(yield* writeAll(path, 0, [bytesOf(`${bootId.value}\n${brokerEpoch}\n`)]));
  yield* disk("datasync", { path });
}

export function* removeBootMark(directory: string): Routine<void> {
  yield* attempt(unlinkIfThere(`${directory}/${BOOT_MARK_FILE}`));
}
