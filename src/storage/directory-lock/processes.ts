// What can be told of a process from outside, so that nobody takes a later one with the same id for it: the
// kernel it runs on, the namespace its id counts in, and when it began. Without /proc only the id is known.

import * as fs from "node:fs";
import { hostname } from "node:os";

export type ProcessIdentity = {
  readonly pid: number;
  readonly host: string;
  /** Tells this start of the machine from others, and is the same in all its containers. */
  readonly bootId: string;
  /** In another one the same id is another process. */
  readonly pidNamespace: string;
  readonly startTime: string;
};

/** Where the system does not tell; also of what older versions have written. */
export const UNKNOWN = "unknown";

/** Field 22 of /proc/<pid>/stat, counted from the third. */
const START_TIME_AT = 19;

export function thisProcess(): ProcessIdentity {
  return {
    pid: process.pid,
    host: hostName(),
    bootId: bootId(),
    pidNamespace: pidNamespace(),
    startTime: startTimeOf(process.pid) ?? "",
  };
}

export function hasSameKernel(other: ProcessIdentity): boolean {
  return other.bootId === bootId() && (hasProc() || other.host === hostName());
}

/** Undefined where that cannot be told from here: on another kernel, or in another container. */
export function isRunning(other: ProcessIdentity): boolean | undefined {
  if (!hasSameKernel(other)) return undefined;
  // An id alone may have come to another process since.
  if (!hasProc()) return isAlive(other.pid) ? undefined : false;
  const isSameNamespace = other.pidNamespace === pidNamespace();
  if (!isSameNamespace && other.pidNamespace !== UNKNOWN) return undefined;
  if (startTimeOf(other.pid) === other.startTime) return true;
  return isSameNamespace ? false : undefined;
}

/** The same for somebody who wants to send it signals: where an id is all there is, it has to do. */
export function isWithinReach(other: ProcessIdentity): boolean {
  return isRunning(other) ?? (!hasProc() && hasSameKernel(other));
}

/** What /proc/<pid>/stat tells from its third field on; undefined when there is no such process. */
export function statOf(pid: number): readonly string[] | undefined {
  const text = read(`/proc/${pid}/stat`);
  // The second field is the program's name in parentheses, and may hold anything.
  return text?.slice(text.lastIndexOf(")") + 2).split(" ");
}

/** The process that holds a POSIX lock on a file, where it can be seen from this container. */
export function lockHolderOf(file: string): string | undefined {
  const stat = fs.statSync(file, { bigint: true, throwIfNoEntry: false });
  const lines = read("/proc/locks")?.split("\n") ?? [];
  for (const line of lines) {
    // 1: POSIX  ADVISORY  WRITE 11712 fe:00:9978650 0 EOF
    const [, kind, , , pid, place] = line.split(/\s+/);
    if (kind !== "POSIX" || pid === undefined || place !== placeOf(stat)) continue;
    return `process ${pid} (${read(`/proc/${pid}/comm`)?.trim() ?? UNKNOWN})`;
  }
  return undefined;
}

/** As /proc/locks names a file: its device in two hexadecimal numbers, then its inode. */
function placeOf(stat: fs.BigIntStats | undefined): string | undefined {
  if (stat === undefined) return undefined;
  const major = ((stat.dev >> 8n) & 0xfffn) | ((stat.dev >> 32n) & ~0xfffn);
  const minor = (stat.dev & 0xffn) | ((stat.dev >> 12n) & ~0xffn);
  const hex = (value: bigint): string => value.toString(16).padStart(2, "0");
  return `${hex(major)}:${hex(minor)}:${stat.ino}`;
}

export function hostName(): string {
  try {
    return hostname();
  } catch {
    return UNKNOWN;
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}

/** Undefined when there is no such process, or one that has ended already. */
function startTimeOf(pid: number): string | undefined {
  const fields = statOf(pid);
  if (fields === undefined) return undefined;
  try {
    // Its threads end one by one, and the last of them closes its files.
    const hasEnded = fields[0] === "Z" && fs.readdirSync(`/proc/${pid}/task`).length <= 1;
    return hasEnded ? undefined : fields[START_TIME_AT];
  } catch {
    return undefined;
  }
}

function hasProc(): boolean {
  return statOf(process.pid) !== undefined;
}

function bootId(): string {
  return read("/proc/sys/kernel/random/boot_id")?.trim() ?? UNKNOWN;
}

function pidNamespace(): string {
  try {
    return fs.readlinkSync("/proc/self/ns/pid");
  } catch {
    return UNKNOWN;
  }
}

function read(file: string): string | undefined {
  try {
    return fs.readFileSync(file, "utf8");
  } catch {
    return undefined;
  }
}
