// `gofka-boot` records the OS boot ID under which a data directory has been written since the node
// last reported the directory's state to the cluster. If a killed node finds the same boot ID, none
// of its writes were lost. After a power failure, the ID differs.
//
// The mark also holds the broker epoch, and the identity of its own file, which reveals a restored
// copy. It's synced, because a power failure could otherwise bring back an earlier epoch and make
// the directory look like an old copy.

import { need } from "../../protocol/src/base/outcome.ts";
import type { Routine } from "../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../runtime/routine.ts";
import { COPIED_EPOCH } from "./clean-shutdown.ts";
import { readSmallFile, unlinkIfThere, writeAll, writeDerivedFile } from "./disk-steps.ts";
import { bytesOf } from "./text-file.ts";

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
