// Isolates disks from each other with one lane per root directory. Each lane tracks its own latency
// and gets a limited share of the thread pool. If one disk hangs, its operations queue here and the
// other disks keep working.

import { monotonicMs } from "../../../protocol/src/base/timers.ts";
import { innermostFirst, rootOf } from "../../base/roots.ts";
import type { Reserve } from "./space.ts";
import { SpaceGuard } from "./space.ts";

/** On a healthy disk, a sync takes a few milliseconds and a write a few microseconds. */
const SLOW_MS = 50;
/** How long a disk is treated as slow after its last slow operation. */
const SLOW_FOR_MS = 5_000;
/** Defaults for an unlimited thread count. */
const WAITS_MAX = 4;
const NAMES_MAX = 2;

/** Times operations to detect a slow disk. */
export class LatencyMonitor {
  readonly #nowMs: () => number;
  #slowUntilMs = -Infinity;
  /** Start times, oldest first. */
  readonly #inFlight = new Set<{ readonly sinceMs: number }>();

  constructor(nowMs = monotonicMs) {
    this.#nowMs = nowMs;
  }

  /** Starts timing an operation. Call the returned function when it ends. */
  begin(): () => void {
    const operation = { sinceMs: this.#nowMs() };
    this.#inFlight.add(operation);
    return () => {
      this.#inFlight.delete(operation);
      this.#judge(operation.sinceMs);
    };
  }

  /** Times a synchronous operation. */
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
  readonly latency: LatencyMonitor;
  readonly room: SpaceGuard;
  readonly #share: PoolShare;
  /** Operations that wait for the device get half of the threads, which leaves some for writes. */
  readonly #waits: PoolShare;
  /** Name changes get their own share, so that creating a segment doesn't queue behind syncs. */
  readonly #names: PoolShare;
  /** Deleted files are closed one at a time. */
  readonly #frees = new PoolShare(1);

  constructor(threadsMax: number, latency = new LatencyMonitor(), room = new SpaceGuard()) {
    this.#share = new PoolShare(threadsMax);
    this.#waits = new PoolShare(threadsMax === Infinity ? WAITS_MAX : Math.ceil(threadsMax / 2));
    this.#names = new PoolShare(threadsMax === Infinity ? NAMES_MAX : Math.ceil(threadsMax / 4));
    this.latency = latency;
    this.room = room;
  }

  /** Whether this disk has work in the thread pool. */
  get isBusy(): boolean {
    return [this.#share, this.#waits, this.#names].some(({ isBusy }) => isBusy);
  }

  /** Runs work that copies bytes to or from the page cache. */
  copy(work: PoolWork): void {
    this.#share.run(work);
  }

  /** Runs work that waits for the device. */
  wait(work: PoolWork): void {
    this.#within(this.#waits, work);
  }

  /** Runs a name change, which sometimes waits for the file system's journal. */
  rename(work: PoolWork): void {
    this.#within(this.#names, work);
  }

  /** Runs the close of a deleted file that may be large. */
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

  /** `threadsMax` applies to each lane. A single root gets a single lane. */
  constructor(roots: readonly string[], threadsMax: number, reserve?: Reserve) {
    const newLane = (): DiskLane =>
      new DiskLane(threadsMax, new LatencyMonitor(), new SpaceGuard(reserve));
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

/** Must call `ended` when its thread is free again. */
type PoolWork = (ended: () => void) => void;

/**
 * Limits one worker's operations in the thread pool, which all workers share. A hung disk blocks
 * one thread per operation, so unlimited data syncs would leave no thread for the metadata log.
 */
class PoolShare {
  #free: number;
  #inFlight = 0;
  readonly #waiting: PoolWork[] = [];

  /** `threadsMax` may be Infinity. */
  constructor(threadsMax: number) {
    this.#free = threadsMax;
  }

  get isBusy(): boolean {
    return this.#inFlight > 0;
  }

  /** Starts the work now, or when a thread becomes available. */
  run(work: PoolWork): void {
    if (this.#free === 0) return void this.#waiting.push(work);
    this.#free -= 1;
    this.#inFlight += 1;
    work(() => this.#ended());
  }

  #ended(): void {
    this.#free += 1;
    this.#inFlight -= 1;
    const next = this.#waiting.shift();
    if (next !== undefined) this.run(next);
  }
}
