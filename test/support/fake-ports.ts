// Manual ports for runtime unit tests. The test advances the clock and delivers envelopes. Ports
// that it doesn't supply reject every call.

import type {
  Clock,
  DiskRequest,
  Envelope,
  WorkerPorts,
  LinkEvents,
  Links,
  TimerHandle,
} from "../../src/runtime/ports.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { BufferPool } from "../../protocol/src/base/buffer-pool.ts";

export class FakeClock implements Clock {
  nowMs = 1_000;
  private timers: { atMs: number; fire: () => void }[] = [];
  private readonly laters: (() => void)[] = [];

  wallMs(): number {
    return 1_700_000_000_000 + this.nowMs;
  }

  monotonicMs(): number {
    return this.nowMs;
  }

  startTimer(delayMs: number, fire: () => void): TimerHandle {
    const timer = { atMs: this.nowMs + delayMs, fire };
    this.timers.push(timer);
    return { timer };
  }

  stopTimer(handle: TimerHandle): void {
    this.timers = this.timers.filter((timer) => timer !== handle.timer);
  }

  soon(run: () => void): void {
    this.laters.push(run);
  }

  runLaters(): void {
    for (let run = this.laters.shift(); run !== undefined; run = this.laters.shift()) run();
  }

  get timerCount(): number {
    return this.timers.length;
  }

  advance(ms: number): void {
    const untilMs = this.nowMs + ms;
    for (;;) {
      const due = this.timers.filter((timer) => timer.atMs <= untilMs);
      due.sort((a, b) => a.atMs - b.atMs);
      const first = due[0];
      if (first === undefined) break;
      this.timers = this.timers.filter((timer) => timer !== first);
      this.nowMs = Math.max(this.nowMs, first.atMs);
      first.fire();
    }
    this.nowMs = untilMs;
  }
}

/** Links between workers in one process. Envelopes wait until `deliver` is called. */
export class FakeLinks {
  readonly ends: Links[] = [];
  posts = 0;
  private readonly subscribers: LinkEvents[] = [];
  private readonly waiting: { from: number; to: number; envelope: Envelope }[] = [];
  private readonly downWorkers = new Set<number>();

  constructor(workerCount: number) {
    for (let workerIndex = 0; workerIndex < workerCount; workerIndex++) {
      this.ends.push({
        workerIndex,
        workerCount,
        metadataWorkerIndex: 0,
        isUp: (other) => !this.downWorkers.has(other),
        post: (to, envelope) => {
          this.posts += 1;
          this.waiting.push({ from: workerIndex, to, envelope });
        },
        subscribe: (events) => {
          this.subscribers[workerIndex] = events;
        },
      });
    }
  }

  /** Delivers all envelopes, like a structured clone with a transfer list. */
  deliver(): void {
    for (let post = this.waiting.shift(); post !== undefined; post = this.waiting.shift()) {
      const { head, blobs, transfer } = post.envelope;
      const cloned = structuredClone({ head, blobs }, { transfer: [...transfer] });
      this.subscribers[post.to]?.envelope(post.from, cloned);
    }
  }

  down(workerIndex: number): void {
    this.downWorkers.add(workerIndex);
    this.subscribers.forEach((events, index) => {
      if (index !== workerIndex) events.down(workerIndex);
    });
  }
}

/** A pool that records the buffers that it hands out and gets back, and never reuses one. */
export class RecordingPool extends BufferPool {
  readonly taken: number[] = [];
  readonly returned: ArrayBuffer[] = [];

  constructor() {
    super(0);
  }

  override take(length: number): Uint8Array<ArrayBuffer> {
    this.taken.push(length);
    return new Uint8Array(length);
  }

  override giveBack(buffer: ArrayBuffer): void {
    this.returned.push(buffer);
  }
}

function absent(name: string): never {
  throw new Error(`this test didn't supply ${name}`);
}

export type LoggedEvent = {
  level: string;
  event: string;
  fields: Readonly<Record<string, unknown>>;
};

export function fakePorts(
  links: Links,
  clock: Clock,
  given: {
    submit?: (
      request: DiskRequest,
      done: (outcome: Outcome<unknown>) => void,
    ) => Outcome<unknown> | undefined;
    ports?: Partial<WorkerPorts>;
    logged?: LoggedEvent[];
  } = {},
): WorkerPorts {
  return {
    clock,
    links,
    random: { uint32: () => 7, float: () => 0.5, bytes: (length) => new Uint8Array(length) },
    disk: { submit: given.submit ?? (() => absent("disk")) },
    sockets: { listen: () => absent("sockets"), connect: () => absent("sockets") },
    jobs: { run: () => absent("jobs") },
    peers: { listen: () => absent("peers"), connect: () => absent("peers") },
    log: { write: (level, event, fields) => given.logged?.push({ level, event, fields }) },
    ...given.ports,
  };
}
