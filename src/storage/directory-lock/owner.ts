// `.lock.owner` names a data directory's owner for operators, `gofka cluster` and other nodes. It
// isn't a lock, and only decides when the kernel's lock can't (kernel-lock.ts).

import * as fs from "node:fs";
import { wallMs } from "../../../protocol/src/base/timers.ts";
import type { ProcessIdentity } from "./processes.ts";
import { thisProcess, UNKNOWN } from "./processes.ts";

export type Owner = ProcessIdentity & {
  /** Device and inode of the directory, on the owner's machine. */
  readonly directory: string;
  /** When the owner took the directory. */
  readonly since: string;
  /** Whether the owner holds the kernel's lock. */
  readonly isLocked: boolean;
  /** Number of lease renewals (lease.ts), or null without a lease. */
  readonly renewals: number | null;
};

export function newOwner(directory: string, how: Pick<Owner, "isLocked" | "renewals">): Owner {
  return { ...thisProcess(), directory, since: new Date(wallMs()).toISOString(), ...how };
}

/** Pads the counter to a fixed width, so that renewals can overwrite the file in place. */
export function textOf({ renewals, ...owner }: Owner): string {
  const text = JSON.stringify({ ...owner, renewals: renewals === null ? null : 0 });
  return renewals === null ? text : `${text.slice(0, -2)}${String(renewals).padStart(12)}}`;
}

/** Returns undefined if the file is missing or invalid. */
export function readOwner(file: string): Owner | undefined {
  try {
    return parseOwner(fs.readFileSync(file, "utf8"));
  } catch {
    return undefined;
  }
}

export function parseOwner(text: string): Owner | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (typeof value !== "object" || value === null) return undefined;
  const fields = value as Partial<Record<keyof Owner, unknown>>;
  const { pid, host, bootId, renewals } = fields;
  if (typeof pid !== "number" || !Number.isSafeInteger(pid) || pid <= 0) return undefined;
  if (typeof host !== "string" || typeof bootId !== "string") return undefined;
  const textIn = (field: unknown, otherwise = ""): string =>
    typeof field === "string" ? field : otherwise;
  return {
    pid,
    host,
    bootId,
    pidNamespace: textIn(fields.pidNamespace, UNKNOWN),
    startTime: textIn(fields.startTime),
    directory: textIn(fields.directory),
    since: textIn(fields.since),
    isLocked: fields.isLocked === true,
    renewals: typeof renewals === "number" ? renewals : null,
  };
}

export function isSameOwner(a: Owner, b: Owner): boolean {
  return textOf({ ...a, renewals: null }) === textOf({ ...b, renewals: null });
}
