// Where other kernels may use the same directory (a network file system, a share of a virtual machine), or
// there are no locks at all, a lock of this kernel is not enough. There an owner has its directory for a few
// seconds at a time. It says so again every second, by a number in `.lock.owner`; who finds that number
// standing still for longer than a lease lasts may put its own name there. Only changes count, never the other
// machine's clock.
//
// An owner that stood still itself (SIGSTOP, a closed laptop) may have lost the directory without having heard
// of it. So its hosts look before each operation whether the lease is still good (guarded-disk.ts), and who
// takes over waits as long as one may be good before it opens a file.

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
/** From the last look at the file that found our own name there. */
const GOOD_FOR_MS = 4_000;
/** What an operation may take from the look at the lease until it has been carried out. */
const UNDER_WAY_MS = 1_000;
const LOOK_EVERY_MS = 250;

/** Whether the owner's number stands still for longer than its lease lasts. */
export async function isAbandoned(file: string): Promise<boolean> {
  const before = textIn(file);
  const untilMs = monotonicMs() + GOOD_FOR_MS + UNDER_WAY_MS;
  while (monotonicMs() < untilMs) {
    await pause(LOOK_EVERY_MS);
    if (textIn(file) !== before) return false;
  }
  return true;
}

/** After it every operation of an owner before us has ended. */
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

/** What worker threads see of a lease: plain data, with memory that all threads share. */
export type SharedLease = { readonly directory: string; readonly until: SharedArrayBuffer };

/** Positions in that memory: two clocks, because each stands still at times when the other goes on. */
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

  /** From what the two clocks said when the file was looked at. */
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

  /** `owner` stands in the file already. `lost` is heard once, when another one does. */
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
      // By one descriptor: if another owner's file takes the name now, the number goes to the one that it replaced.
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
      // Whatever else is wrong with the disk: the lease runs out, and is renewed when it is well again.
    }
  }

  /** Somebody has removed the file. Who has started meanwhile has made it anew, and stays. */
  async #putBack(): Promise<void> {
    await fs.promises.writeFile(this.#file, textOf(this.#owner), { flag: "wx" }).catch(() => {});
  }

  #lose(to: Owner): void {
    this.view.lose();
    this.#lost(to);
  }
}
