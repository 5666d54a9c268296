// Ensures that only one Gofka or Kafka node uses a data directory. The kernel's lock on `.lock`
// normally decides (kernel-lock.ts). If the file system is shared between machines or has no locks,
// the owner named in `.lock.owner` decides: by its process if that's visible, otherwise by its
// lease (lease.ts).

import * as fs from "node:fs";
import { join, resolve } from "node:path";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { codeOf } from "../../base/errno.ts";
import type { KernelLock } from "./kernel-lock.ts";
import { takeKernelLock } from "./kernel-lock.ts";
import type { SharedLease } from "./lease.ts";
import { isAbandoned, Lease, outlastLease } from "./lease.ts";
import { olderOwner } from "./older-lock.ts";
import type { Owner } from "./owner.ts";
import { newOwner, readOwner, textOf } from "./owner.ts";
import { hasSameKernel, hostName, isRunning, isWithinReach, lockHolderOf } from "./processes.ts";

/** The same file that Kafka locks. It's empty, and stays after the process exits. */
export const LOCK_FILE = ".lock";
export const OWNER_FILE = ".lock.owner";
/** A directory without this file has no data. */
const IDENTITY_FILE = "meta.properties";

export type DirectoryLock = {
  /** Undefined if the kernel's lock is enough. */
  readonly lease: SharedLease | undefined;
  /** Idempotent. */
  release(): Promise<void>;
};

export type LockEvents = {
  /** Called before waiting several seconds to see whether another node has the directory. */
  waits?(sentence: string): void;
  /** Called if another node took over the directory while this one was paused. */
  lost?(sentence: string): void;
};

/** Local file systems, which no other kernel can share, by `f_type` in Linux's statfs(2). */
const FILE_SYSTEMS_OF_ONE_KERNEL = new Set([
  0xef53, // ext2, ext3, ext4
  0x58465342, // XFS
  0x9123683e, // Btrfs
  0x2fc12fc1, // ZFS
  0xf2f52010, // F2FS
  0x3153464a, // JFS
  0xca451a4e, // bcachefs
  0x01021994, // tmpfs
  0x794c7630, // overlayfs
]);

/** The directories that this process has locked, by device and inode. */
const heldHere = new Set<string>();

/**
 * Creates the directory if needed, and locks it. Fails with `refused` and the owner's name if it's
 * in use, or with EIO if it's unusable.
 */
export async function lockDirectory(
  directory: string,
  events: LockEvents = {},
): Promise<Outcome<DirectoryLock>> {
  let identity: string;
  try {
    fs.mkdirSync(directory, { recursive: true });
    identity = identityOf(directory);
  } catch (error) {
    return failure("EIO", `cannot use the data directory ${directory}: ${messageOf(error)}`);
  }
  if (heldHere.has(identity)) return refuse(directory, `process ${process.pid}`);
  heldHere.add(identity);
  const attempt = new Attempt(directory, identity, events);
  let outcome: Outcome<DirectoryLock>;
  try {
    outcome = await attempt.take();
  } catch (error) {
    outcome = failure(
      "EIO",
      `cannot write to the data directory ${directory}: ${messageOf(error)}`,
    );
  }
  if (!outcome.ok) attempt.giveUp();
  return outcome;
}

/** Returns the PID of the directory's owner, or undefined if there's no owner visible from here. */
export function holderOf(directory: string): number | undefined {
  const owner = readOwner(join(directory, OWNER_FILE)) ?? readOwner(join(directory, LOCK_FILE));
  if (owner === undefined || owner.directory !== identityOf(directory)) return undefined;
  return isWithinReach(owner) ? owner.pid : undefined;
}

class Attempt {
  readonly #directory: string;
  readonly #identity: string;
  readonly #events: LockEvents;
  readonly #lockFile: string;
  readonly #ownerFile: string;
  readonly #isAlone: boolean;
  #kernelLock: KernelLock | undefined;

  constructor(directory: string, identity: string, events: LockEvents) {
    this.#directory = directory;
    this.#identity = identity;
    this.#events = events;
    this.#lockFile = resolve(directory, LOCK_FILE);
    this.#ownerFile = resolve(directory, OWNER_FILE);
    this.#isAlone = isOfOneKernel(directory);
  }

  async take(): Promise<Outcome<DirectoryLock>> {
    const older = await olderOwner(this.#lockFile, this.#identity, this.#isAlone);
    if (older !== undefined) return this.#refuse(older, this.#lockFile);
    let taken = takeKernelLock(this.#lockFile);
    if (taken === "written") {
      fs.truncateSync(this.#lockFile);
      taken = takeKernelLock(this.#lockFile);
    }
    // Kafka may hold a lock even if we can't take one. That's visible within the same container.
    const isKafkas = taken === "none" && lockHolderOf(this.#lockFile) !== undefined;
    if (taken === "busy" || isKafkas) return this.#refuse(readOwner(this.#ownerFile), null);
    if (typeof taken === "object") this.#kernelLock = taken;

    const isLocked = this.#kernelLock !== undefined;
    const needsLease = !isLocked || !this.#isAlone;
    const owner = newOwner(this.#identity, { isLocked, renewals: needsLease ? 0 : null });
    const inTheWay = await (needsLease ? this.#takeName(owner) : this.#writeName(owner));
    if (inTheWay !== undefined) return this.#refuse(inTheWay);
    return success(this.#held(needsLease ? this.#leaseOf(owner) : undefined));
  }

  /** Releases the lock. A directory that no node has used is left as it was found. */
  giveUp(): void {
    const isUnused = !fs.existsSync(join(this.#directory, IDENTITY_FILE));
    if (this.#kernelLock?.isNew === true && isUnused) removeIfThere(this.#lockFile);
    this.#kernelLock?.release();
    heldHere.delete(this.#identity);
  }

  /**
   * For when the kernel's lock is enough. Returns an owner that's still running without that lock.
   */
  #writeName(owner: Owner): Owner | undefined {
    const before = readOwner(this.#ownerFile);
    if (before !== undefined && this.#verdictOn(before) === "in use") return before;
    try {
      this.#replaceName(owner);
    } catch (error) {
      // The owner file is only informational here, and a node must start even on a full disk.
      if (codeOf(error) !== "ENOSPC" && codeOf(error) !== "EDQUOT") throw error;
    }
    return undefined;
  }

  /** Claims the owner file for a lease. Returns the current owner if it's still active. */
  async #takeName(owner: Owner): Promise<Owner | undefined> {
    for (;;) {
      try {
        fs.writeFileSync(this.#ownerFile, textOf(owner), { flag: "wx" });
        return undefined;
      } catch (error) {
        if (codeOf(error) !== "EEXIST") throw error;
      }
      const before = readOwner(this.#ownerFile);
      const verdict = before === undefined ? "unknown" : this.#verdictOn(before);
      if (verdict === "in use") return before;
      if (verdict === "unknown") {
        this.#events.waits?.(
          `${this.#directory} was in use by ${nameOf(before)}: waiting a few seconds to see whether it still is`,
        );
        if (!(await isAbandoned(this.#ownerFile))) {
          const now = readOwner(this.#ownerFile);
          // The owner shut down cleanly meanwhile.
          if (now === undefined && !fs.existsSync(this.#ownerFile)) continue;
          return now ?? before ?? owner;
        }
      }
      this.#replaceName(owner);
      if (verdict === "free" && this.#kernelLock !== undefined) return undefined;
      await outlastLease();
      const now = readOwner(this.#ownerFile);
      return now?.since === owner.since && now.pid === owner.pid ? undefined : now;
    }
  }

  /** Decides whether a previous owner is still active, after we've tried the kernel's lock. */
  #verdictOn(owner: Owner): "free" | "in use" | "unknown" {
    const isHere = hasSameKernel(owner);
    // The directory was copied while a node was running on it.
    if (isHere && owner.directory !== this.#identity) return "free";
    // The owner is an earlier node in this process. A running one would be in `heldHere`.
    if (isHere && owner.pid === process.pid && isRunning(owner) === true) return "free";
    const runs = isRunning(owner);
    if (runs !== undefined) return runs ? "in use" : "free";
    if (this.#kernelLock !== undefined && (isHere ? owner.isLocked : this.#isAlone)) return "free";
    return owner.renewals === null ? "in use" : "unknown";
  }

  /** Replaces the file atomically, so a previous owner's writes to the old file are harmless. */
  #replaceName(owner: Owner): void {
    const unfinished = `${this.#ownerFile}.${process.pid}.tmp`;
    try {
      fs.writeFileSync(unfinished, textOf(owner));
      fs.renameSync(unfinished, this.#ownerFile);
    } catch (error) {
      removeIfThere(unfinished);
      throw error;
    }
  }

  #leaseOf(owner: Owner): Lease {
    return new Lease(this.#directory, this.#ownerFile, owner, (to) =>
      this.#events.lost?.(
        `${nameOf(to)} has taken over the data directory ${this.#directory} while this node was paused: ` +
          `this node has stopped writing to it`,
      ),
    );
  }

  #held(lease: Lease | undefined): DirectoryLock {
    let isHeld = true;
    return {
      lease: lease?.view.shared,
      release: async () => {
        if (!isHeld) return;
        isHeld = false;
        await lease?.end();
        // Remove the owner file first: while we hold the lock, it can only be ours.
        if (lease?.view.state !== "lost") removeIfThere(this.#ownerFile);
        this.giveUp();
      },
    };
  }

  /** `file` is the only evidence for the owner, or null if the kernel's lock confirms it. */
  #refuse(owner: Owner | undefined, file: string | null = this.#ownerFile): Outcome<never> {
    const isSeen = owner !== undefined && isRunning(owner) === true;
    const holder = (isSeen ? undefined : lockHolderOf(this.#lockFile)) ?? nameOf(owner);
    const isByWord = file !== null && !isSeen && owner?.renewals === null;
    const advice = isByWord
      ? ` (if that machine is gone for good, remove ${file} and start again)`
      : "";
    return refuse(this.#directory, `${holder}${advice}`);
  }
}

function refuse(directory: string, holder: string): Outcome<never> {
  return failure("refused", `the data directory ${directory} is in use by ${holder}`);
}

function nameOf(owner: Owner | undefined): string {
  if (owner === undefined) return "another process, perhaps in another container";
  return `process ${owner.pid}${owner.host === hostName() ? "" : ` on ${owner.host}`}`;
}

function identityOf(directory: string): string {
  const { dev, ino } = fs.statSync(directory, { bigint: true });
  return `${dev}-${ino}`;
}

function isOfOneKernel(directory: string): boolean {
  if (process.platform !== "linux") return false;
  try {
    return FILE_SYSTEMS_OF_ONE_KERNEL.has(fs.statfsSync(directory).type);
  } catch {
    return false;
  }
}

/** Ignores errors, since the disk may have failed. */
function removeIfThere(file: string): void {
  try {
    fs.rmSync(file, { force: true });
  } catch {
    // Releasing the kernel's lock still frees the directory.
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
