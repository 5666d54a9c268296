// A single incarnation of a simulated process or worker. After it ends, none of its timers, completions
// or bytes are delivered. A restart creates a new `Life`.

import type { Freezer } from "./freezer.ts";
import type { Scheduler, SimEvent } from "./scheduler.ts";

export class Life {
  readonly name: string;
  readonly scheduler: Scheduler;
  /** Pauses the process. Undefined if it's never paused. */
  readonly freezer: Freezer | undefined;
  private ended = false;
  private readonly endings: (() => void)[] = [];
  private readonly labels = new Map<string, string>();

  constructor(scheduler: Scheduler, name: string, freezer?: Freezer) {
    this.scheduler = scheduler;
    this.name = name;
    this.freezer = freezer;
  }

  get alive(): boolean {
    return !this.ended;
  }

  /** Schedules an event that is dropped if this life ends first. */
  after(delayMs: number, label: string, run: () => void): SimEvent {
    const event: SimEvent = this.scheduler.after(delayMs, this.labelOf(label), () => {
      if (this.ended) return;
      if (this.freezer?.isThrough === false) {
        // A timer may be stopped while it's queued.
        const unlessOver = (): void => {
          if (!this.ended && !event.isCancelled) run();
        };
        if (label === "timer") this.freezer.passTimer(unlessOver);
        else this.freezer.pass(unlessOver);
      } else run();
    });
    return event;
  }

  /** Calls `run` once when this life ends, or immediately if it already has. */
  onEnd(run: () => void): void {
    if (this.ended) run();
    else this.endings.push(run);
  }

  private labelOf(label: string): string {
    let whole = this.labels.get(label);
    if (whole === undefined) {
      whole = `${label} ${this.name}`;
      this.labels.set(label, whole);
    }
    return whole;
  }

  end(): void {
    if (this.ended) return;
    this.ended = true;
    for (const run of this.endings.splice(0)) run();
  }
}
