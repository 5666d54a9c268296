// Identifies a process by its kernel, PID namespace and start time, so that a reused PID isn't
// mistaken for it. Without /proc, only the PID is available.

import * as fs from "node:fs";
import { hostname } from "node:os";

export type ProcessIdentity = {
  readonly pid: number;
  readonly host: string;
  /** Identifies this boot of the machine. The same in all of its containers. */
  readonly bootId: string;
  /** A PID only has meaning within its namespace. */
  readonly pidNamespace: string;
  readonly startTime: string;
};

/** Used if the OS doesn't report a value, or an older version didn't record it. */
export const UNKNOWN = "unknown";

/** Field 22 of /proc/<pid>/stat, as an index from the third field. */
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

/**
 * Returns undefined if that's unknowable, because the process is on another kernel or container.
 */
export function isRunning(other: ProcessIdentity): boolean | undefined {
  if (!hasSameKernel(other)) return undefined;
  // The PID may have been reused.
  if (!hasProc()) return isAlive(other.pid) ? undefined : false;
  const isSameNamespace = other.pidNamespace === pidNamespace();
  if (!isSameNamespace && other.pidNamespace !== UNKNOWN) return undefined;
  if (startTimeOf(other.pid) === other.startTime) return true;
  return isSameNamespace ? false : undefined;
}

/** Whether the process can be signaled. Without /proc, a live PID has to be enough. */
export function isWithinReach(other: ProcessIdentity): boolean {
  return isRunning(other) ?? (!hasProc() && hasSameKernel(other));
}

/**
 * Returns the fields of /proc/<pid>/stat from the third on, or undefined if there's no such
 * process.
 */
export function statOf(pid: number): readonly string[] | undefined {
  const text = read(`/proc/${pid}/stat`);
  // The second field is the program's name in parentheses, and can contain anything.
  return text?.slice(text.lastIndexOf(")") + 2).split(" ");
}

/** Names the process that holds a POSIX lock on the file, if it's visible from this container. */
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

/** Formats a file as in /proc/locks: hexadecimal major and minor device numbers, then the inode. */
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

/** Returns undefined if the process doesn't exist or has exited. */
function startTimeOf(pid: number): string | undefined {
  const fields = statOf(pid);
  if (fields === undefined) return undefined;
  try {
    // A zombie's files stay open until its last thread has exited.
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
