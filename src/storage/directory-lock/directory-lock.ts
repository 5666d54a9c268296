// One node per data directory, and no Kafka beside it. The kernel's lock on `.lock` decides (kernel-lock.ts).
// Where that says nothing of others, because they are under another kernel or have no such locks, the owner
// named in `.lock.owner` does: by its process if we can see it, else by its lease (lease.ts).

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

/** Kafka's, with its name. Empty, and as with Kafka it stays when its process ends. */
export const LOCK_FILE = ".lock";
export const OWNER_FILE = ".lock.owner";
/** A directory without it has no data. */
const IDENTITY_FILE = "meta.properties";

export type DirectoryLock = {
  /** Undefined where the directory is ours until we release it. */
  readonly lease: SharedLease | undefined;
  /** Safe to call more than once. */
  release(): Promise<void>;
};

export type LockEvents = {
  /** It takes some seconds to find out whether another node has the directory. */
  waits?(sentence: string): void;
  /** Another node has taken the directory over while this one stood still. */
  lost?(sentence: string): void;
};

/** File systems of a disk, or of memory, that one kernel has to itself: `f_type` of statfs(2) on Linux. */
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

/** Of this process, by device and inode. */
const heldHere = new Set<string>();

/**
 * Makes the directory if need be. `refused` with one sentence that names the owner; EIO when the
 * directory cannot be used at all.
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

/** The process of this machine that has the directory; undefined: none, or out of reach in a container. */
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
    // Kafka's lock may be there all the same, and then it can be seen at least from its own container.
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

  /** A directory that no node has come to use is left as it was found. */
  giveUp(): void {
    const isUnused = !fs.existsSync(join(this.#directory, IDENTITY_FILE));
    if (this.#kernelLock?.isNew === true && isUnused) removeIfThere(this.#lockFile);
    this.#kernelLock?.release();
    heldHere.delete(this.#identity);
  }

  /** The kernel keeps everybody else away. Answers with an owner that it has forgotten. */
  #writeName(owner: Owner): Owner | undefined {
    const before = readOwner(this.#ownerFile);
    if (before !== undefined && this.#verdictOn(before) === "in use") return before;
    try {
      this.#replaceName(owner);
    } catch (error) {
      // Whom it would tell can do without it, and a node that finds its disk full has to start all the same.
      if (codeOf(error) !== "ENOSPC" && codeOf(error) !== "EDQUOT") throw error;
    }
    return undefined;
  }

  /** Answers with the one whose name stands there, and counts. */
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
          `${this.#directory} was in use by ${nameOf(before)}: waiting some seconds to see whether it still is`,
        );
        if (!(await isAbandoned(this.#ownerFile))) {
          const now = readOwner(this.#ownerFile);
          // It has ended in good order meanwhile.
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

  /** Whether another owner still has the directory, now that we have the kernel's lock or there is none. */
  #verdictOn(owner: Owner): "free" | "in use" | "unknown" {
    const isHere = hasSameKernel(owner);
    // The whole directory was copied while a node ran on it.
    if (isHere && owner.directory !== this.#identity) return "free";
    // An earlier node of this very process, or it would be in `heldHere`.
    if (isHere && owner.pid === process.pid && isRunning(owner) === true) return "free";
    const runs = isRunning(owner);
    if (runs !== undefined) return runs ? "in use" : "free";
    if (this.#kernelLock !== undefined && (isHere ? owner.isLocked : this.#isAlone)) return "free";
    return owner.renewals === null ? "in use" : "unknown";
  }

  /** Whole or not at all, and as a new file: an owner that still writes to the old one does no harm. */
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
        `${nameOf(to)} has taken over the data directory ${this.#directory} while this node was halted: ` +
          `this node writes nothing there any more`,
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
        // The name first: while we have the lock nobody else can have written it.
        if (lease?.view.state !== "lost") removeIfThere(this.#ownerFile);
        this.giveUp();
      },
    };
  }

  /** `file`: what it has written there is all that speaks for it; null: the kernel does. */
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

/** What is on a disk that has failed stays there. */
function removeIfThere(file: string): void {
  try {
    fs.rmSync(file, { force: true });
  } catch {
    // The kernel's lock is given back all the same, and with it the directory.
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
