// Pauses a simulated process, as swapping or a suspended VM would. Events queue up during the pause
// and are delivered all at once afterward, timers first, like in Node's event loop.

import type {
  Clock,
  Connection,
  ConnectionEvents,
  Sockets,
  TimerHandle,
} from "../../../src/runtime/ports.ts";

type Timer = { handle: TimerHandle; isOver: boolean };

export class Freezer {
  private frozen = false;
  private readonly timers: (() => void)[] = [];
  private readonly held: (() => void)[] = [];

  get isFrozen(): boolean {
    return this.frozen;
  }

  /** True if the process is running and no events are queued. */
  get isThrough(): boolean {
    return !this.frozen && this.held.length === 0 && this.timers.length === 0;
  }

  freeze(): void {
    this.frozen = true;
  }

  thaw(): void {
    this.frozen = false;
    while (!this.frozen) {
      const run = this.timers.shift() ?? this.held.shift();
      if (run === undefined) return;
      run();
    }
  }

  clock(clock: Clock): Clock {
    return {
      wallMs: () => clock.wallMs(),
      monotonicMs: () => clock.monotonicMs(),
      soon: (run) => clock.soon(() => this.pass(run)),
      startTimer: (delayMs, fire) => {
        const timer: Partial<Timer> = { isOver: false };
        timer.handle = clock.startTimer(delayMs, () => {
          // The timer may be stopped while it's queued.
          this.passTimer(() => {
            if (timer.isOver !== true) fire();
          });
        });
        return { timer };
      },
      stopTimer: ({ timer }) => {
        const known = timer as Timer;
        known.isOver = true;
        clock.stopTimer(known.handle);
      },
    };
  }

  sockets(sockets: Sockets): Sockets {
    const later = (events: ConnectionEvents): ConnectionEvents => ({
      bytes: (chunk) => this.pass(() => events.bytes(chunk)),
      drained: () => this.pass(() => events.drained()),
      closed: (fault) => this.pass(() => events.closed(fault)),
    });
    return {
      ...sockets,
      listen: (options, events) => sockets.listen(options, events),
      connect: (to, events, ...how) => {
        const opened = (connection: Connection): void => this.pass(() => events.opened(connection));
        sockets.connect(to, { ...later(events), opened }, ...how);
      },
    };
  }

  /** Runs the callback now, or queues it until the process resumes. */
  pass(run: () => void): void {
    if (this.isThrough) run();
    else this.held.push(run);
  }

  passTimer(run: () => void): void {
    if (this.isThrough) run();
    else this.timers.push(run);
  }
}
