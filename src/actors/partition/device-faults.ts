// A fault of the device is this partition's own, until the broker has found out whether the whole data
// directory has failed (actors/broker/directories.ts).

import type { Fault, FaultCode } from "../../../protocol/src/base/outcome.ts";
import { brokerRef } from "../broker/messages.ts";
import type { PartitionOutbox, PartitionState } from "./state.ts";

/** Not those that a request or a damaged file may have by itself. EINVAL: also what has no name here. */
const deviceFaults: ReadonlySet<FaultCode> = new Set([
  "EIO",
  "EROFS",
  "EACCES",
  "ENOENT",
  "EINVAL",
]);

export function isDeviceFault({ fault }: Fault): boolean {
  return deviceFaults.has(fault);
}

/**
 * Whether nothing has changed, and the same may succeed later: the disk is full. Shortages of the system's own
 * are waited out before anybody hears of them (runtime/patient-disk.ts).
 */
export function isPassing({ fault }: Fault): boolean {
  return fault === "ENOSPC";
}

/** At most once a second: each record that is refused would send a message otherwise. */
export function reportNoRoom(p: PartitionState): void {
  const nowMs = p.environment.monotonicMs();
  if (nowMs - p.noRoomToldMs < 1_000) return;
  p.noRoomToldMs = nowMs;
  const { logDirectory } = p.settings;
  p.out.tell(brokerRef(p.out.workerIndex), "noRoom", { logDirectory });
}

export function suspectDevice(out: PartitionOutbox, logDirectory: string): void {
  out.tell(brokerRef(out.workerIndex), "deviceFailed", { logDirectory });
}
