// The lanes of the real disk: one for each directory that may be a disk of its own. What is slow is known
// of each apart, and none may take all threads of the system's pool: when one disk stands still, those
// who wait for it wait here, and the others go on.

import { innermostFirst, rootOf } from "../../base/roots.ts";
import { monotonicMs } from "../../../protocol/src/base/timers.ts";
import type { PoolWork } from "./pool-share.ts";
import { PoolShare } from "./pool-share.ts";
import type { Reserve } from "./room.ts";
import { Room } from "./room.ts";

/** A sync of a healthy disk takes a few milliseconds, a write some microseconds. */
const SLOW_MS = 50;
/** So long after it was slow last. */
const SLOW_FOR_MS = 5_000;
/** Where nobody says how many threads there are. */
const WAITS_MAX = 4;
const NAMES_MAX = 2;

/** Since when operations have been in flight, and so whether the disk is slow. */
export class Pace {
  readonly #nowMs: () => number;
  #slowUntilMs = -Infinity;
  /** Since when, the oldest first. */
  readonly #inFlight = new Set<{ readonly sinceMs: number }>();

  constructor(nowMs = monotonicMs) {
    this.#nowMs = nowMs;
  }

  /** Ends what it began when called. */
  begin(): () => void {
    const operation = { sinceMs: this.#nowMs() };
    this.#inFlight.add(operation);
    return () => {
      this.#inFlight.delete(operation);
      this.#judge(operation.sinceMs);
    };
  }

  /** What is carried out on the spot. */
  timed<T>(work: () => T): T {
    const sinceMs = this.#nowMs();
    const result = work();
    this.#judge(sinceMs);
    return result;
  }

  get isSlow(): boolean {
    for (const { sinceMs } of this.#inFlight) {
      this.#judge(sinceMs);
      break;
    }
    return this.#nowMs() < this.#slowUntilMs;
  }

  #judge(sinceMs: number): void {
    const nowMs = this.#nowMs();
    if (nowMs - sinceMs > SLOW_MS) this.#slowUntilMs = nowMs + SLOW_FOR_MS;
  }
}

export class DiskLane {
  readonly pace: Pace;
  readonly room: Room;
  readonly #share: PoolShare;
  /** Of what waits for the device: half, so that writes, which seldom do, find a thread. */
  readonly #waits: PoolShare;
  /** Of what changes names: writers wait for a new file, and it must not queue behind the syncs of full ones. */
  readonly #names: PoolShare;
  /** Of files that are gone: their pages are freed one after the other. */
  readonly #frees = new PoolShare(1);

  constructor(threadsMax: number, pace = new Pace(), room = new Room()) {
    this.#share = new PoolShare(threadsMax);
    this.#waits = new PoolShare(threadsMax === Infinity ? WAITS_MAX : Math.ceil(threadsMax / 2));
    this.#names = new PoolShare(threadsMax === Infinity ? NAMES_MAX : Math.ceil(threadsMax / 4));
    this.pace = pace;
    this.room = room;
  }

  /** Whether a thread of the pool works for this disk, or is about to. */
  get isBusy(): boolean {
    return [this.#share, this.#waits, this.#names].some(({ isBusy }) => isBusy);
  }

  /** Copies bytes to the page cache or from it. */
  copy(work: PoolWork): void {
    this.#share.run(work);
  }

  /** Waits for the device. */
  wait(work: PoolWork): void {
    this.#within(this.#waits, work);
  }

  /** Changes a name, which now and then waits for the file system's journal. */
  rename(work: PoolWork): void {
    this.#within(this.#names, work);
  }

  /** Lets a file go that may be large. */
  free(work: PoolWork): void {
    this.#frees.run((freed) => this.wait((left) => work(() => (left(), freed()))));
  }

  #within(part: PoolShare, work: PoolWork): void {
    part.run((ended) => this.#share.run((left) => work(() => (left(), ended()))));
  }
}

export class DiskLanes {
  readonly #roots: readonly string[];
  readonly #lanes: ReadonlyMap<string, DiskLane>;
  readonly #rest: DiskLane;

  /** `threadsMax`: of the pool, for each. With a single root all is one lane. */
  constructor(roots: readonly string[], threadsMax: number, reserve?: Reserve) {
    const newLane = (): DiskLane => new DiskLane(threadsMax, new Pace(), new Room(reserve));
    const distinct = innermostFirst(roots);
    this.#roots = distinct.length > 1 ? distinct : [];
    this.#lanes = new Map(this.#roots.map((root) => [root, newLane()]));
    this.#rest = newLane();
  }

  of(path: string): DiskLane {
    if (this.#roots.length === 0) return this.#rest;
    return this.#lanes.get(rootOf(this.#roots, path)) ?? this.#rest;
  }
}
