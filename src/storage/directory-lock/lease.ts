// A lease on a data directory, for when the kernel's lock isn't enough: on a network file system, a
// virtual machine's share, or a system without locks. The owner increments a counter in
// `.lock.owner` every second. Another node may take over if the counter doesn't change for longer
// than a lease lasts. Clocks are never compared across machines.
//
// A paused owner (SIGSTOP, a closed laptop) can lose the directory without noticing. So its workers
// check the lease before each operation (guarded-disk.ts), and a new owner waits out a full lease
// before opening any file.

import * as fs from "node:fs";
import {
  monotonicMs,
  monotonicNs,
  pause,
  setTimeout,
  clearTimeout,
  wallMs,
} from "../../../protocol/src/base/timers.ts";
import type { Owner } from "./owner.ts";
import { isSameOwner, parseOwner, textOf } from "./owner.ts";

const RENEW_EVERY_MS = 1_000;
/** Lease duration, from the last read that found our own name in the file. */
const GOOD_FOR_MS = 4_000;
/** Time allowed between checking the lease and completing an operation. */
const UNDER_WAY_MS = 1_000;
const LOOK_EVERY_MS = 250;

/** Returns true if the file doesn't change for longer than a lease lasts. */
export async function isAbandoned(file: string): Promise<boolean> {
  const before = textIn(file);
  const untilMs = monotonicMs() + GOOD_FOR_MS + UNDER_WAY_MS;
  while (monotonicMs() < untilMs) {
    await pause(LOOK_EVERY_MS);
    if (textIn(file) !== before) return false;
  }
  return true;
}

/** Waits until all operations of a previous owner must have finished. */
export async function outlastLease(): Promise<void> {
  await pause(GOOD_FOR_MS + UNDER_WAY_MS);
}

function textIn(file: string): string {
  try {
    return fs.readFileSync(file, "utf8");
  } catch {
    return "";
  }
}

/** A lease's expiry in shared memory, for worker threads. */
export type SharedLease = { readonly directory: string; readonly until: SharedArrayBuffer };

/** Indexes into that memory. It holds two clocks, because either can stall while the other runs. */
const MONOTONIC = 0;
const WALL = 1;
const LOST = -1n;

export class LeaseView {
  readonly shared: SharedLease;
  readonly #until: BigInt64Array;

  constructor(shared: SharedLease) {
    this.shared = shared;
    this.#until = new BigInt64Array(shared.until);
  }

  static of(directory: string): LeaseView {
    return new LeaseView({ directory, until: new SharedArrayBuffer(16) });
  }

  get state(): "good" | "in doubt" | "lost" {
    const until = Atomics.load(this.#until, MONOTONIC);
    if (until === LOST) return "lost";
    const isGood = monotonicNs() < until && BigInt(wallMs()) < Atomics.load(this.#until, WALL);
    return isGood ? "good" : "in doubt";
  }

  /** Extends the lease from the time when the file was read. */
  extend(monotonic: bigint, wall: number): void {
    Atomics.store(this.#until, WALL, BigInt(wall + GOOD_FOR_MS));
    Atomics.store(this.#until, MONOTONIC, monotonic + BigInt(GOOD_FOR_MS) * 1_000_000n);
  }

  lose(): void {
    Atomics.store(this.#until, MONOTONIC, LOST);
  }
}

export class Lease {
  readonly view: LeaseView;
  readonly #file: string;
  readonly #lost: (to: Owner) => void;
  #owner: Owner;
  #timer: NodeJS.Timeout | undefined;
  #renewing: Promise<void> | undefined;

  /** `owner` must already be in the file. Calls `lost` once if another owner replaces it. */
  constructor(directory: string, file: string, owner: Owner, lost: (to: Owner) => void) {
    this.view = LeaseView.of(directory);
    this.#file = file;
    this.#owner = owner;
    this.#lost = lost;
    this.view.extend(monotonicNs(), wallMs());
    this.#renewLater();
  }

  async end(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    await this.#renewing;
  }

  #renewLater(): void {
    this.#timer = setTimeout(() => {
      this.#renewing = this.#renew().then(() => {
        if (this.#timer !== undefined && this.view.state !== "lost") this.#renewLater();
      });
    }, RENEW_EVERY_MS).unref();
  }

  async #renew(): Promise<void> {
    const monotonic = monotonicNs();
    const wall = wallMs();
    try {
      // Use one descriptor, so that if a new owner replaces the file now, we only write to the old
      // one.
      const file = await fs.promises.open(this.#file, "r+");
      try {
        const found = parseOwner(await file.readFile("utf8"));
        if (found === undefined) return;
        if (!isSameOwner(found, this.#owner)) return this.#lose(found);
        this.#owner = { ...this.#owner, renewals: (this.#owner.renewals ?? 0) + 1 };
        await file.write(textOf(this.#owner), 0);
      } finally {
        await file.close();
      }
      this.view.extend(monotonic, wall);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") await this.#putBack();
      // On any other error, the lease expires and is renewed once the disk recovers.
    }
  }

  /** Recreates a deleted owner file, unless another node has created one meanwhile. */
  async #putBack(): Promise<void> {
    await fs.promises.writeFile(this.#file, textOf(this.#owner), { flag: "wx" }).catch(() => {});
  }

  #lose(to: Owner): void {
    this.view.lose();
    this.#lost(to);
  }
}
