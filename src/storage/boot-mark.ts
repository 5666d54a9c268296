// `gofka-boot`: the run of the system that has held all that was written in a data directory, since the cluster
// last heard how the directory had been found. A node that was killed finds it as it left it and the same system
// running: nothing of what it had written is lost. After a power cut another one runs.
//
// The mark carries the broker's epoch, as the mark of a clean stop does. It also names the file it stands in, because
// a restored copy is another file. It is synced, or a power cut could bring back an earlier run's epoch, and the directory would
// pass for an older copy.

import { need } from "../../protocol/src/base/outcome.ts";
import type { Routine } from "../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../runtime/routine.ts";
import { COPIED_EPOCH } from "./clean-shutdown.ts";
import { readSmallFile, unlinkIfThere, writeAll, writeDerivedFile } from "./disk-steps.ts";
import { bytesOf } from "./text-file.ts";

export const BOOT_MARK_FILE = "gofka-boot";
const BOOT_MARK_BYTES_MAX = 256;

/**
 * Broker epoch of the run that left the directory. `hasAllWritten`: the system that held its writes still runs. Null: there is
 * no mark.
 */
export function* readBootMark(
  directory: string,
): Routine<{ brokerEpoch: number; hasAllWritten: boolean } | null> {
  const mark = yield* readMark(`${directory}/${BOOT_MARK_FILE}`);
  if (mark === null) return null;
  const brokerEpoch = isCopy(mark) ? COPIED_EPOCH : mark.epoch;
  return { brokerEpoch, hasAllWritten: mark.written === mark.now };
}

/** Whether the mark was written to another file. A reboot changes only what comes before the first colon. */
export function isCopy({ written, now }: Mark & { readonly now: string }): boolean {
  const fileIn = (bootId: string): string => bootId.split(":").slice(1).join();
  return fileIn(written) !== fileIn(now);
}

type Mark = { readonly written: string; readonly epoch: number };

/** A mark with the boot id that its file has `now`. Null: it is missing or torn, or the system has no boot ids. */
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

/** Without it the next start after a kill takes the power for cut, which harms nobody. */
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
