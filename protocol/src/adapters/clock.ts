// The real Clock port: the system's clocks and Node's timers.

import { clearTimeout, monotonicMs, setImmediate, setTimeout, wallMs } from "../base/timers.ts";
import type { Clock, TimerHandle } from "../ports.ts";

/** Node fires a timer immediately if its delay doesn't fit in 31 bits. */
const DELAY_MS_MAX = 0x7fff_ffff;

class Timer {
  private timeout: NodeJS.Timeout;
  private readonly dueMs: number;
  private readonly isBackground: boolean;
  private readonly fire: () => void;

  constructor(delayMs: number, fire: () => void, isBackground = false) {
    this.isBackground = isBackground;
    this.dueMs = monotonicMs() + delayMs;
    this.fire = fire;
    this.timeout = this.wait(delayMs);
  }

  stop(): void {
    clearTimeout(this.timeout);
  }

  private wait(delayMs: number): NodeJS.Timeout {
    const timeout = setTimeout(() => this.wake(), Math.min(Math.ceil(delayMs), DELAY_MS_MAX));
    return this.isBackground ? timeout.unref() : timeout;
  }

  /** Node's timers use whole milliseconds, and can fire slightly early. */
  private wake(): void {
    const leftMs = this.dueMs - monotonicMs();
    if (leftMs > 0) this.timeout = this.wait(leftMs);
    else this.fire();
  }
}

export const realClock: Clock = {
  wallMs,
  monotonicMs,
  startTimer: (delayMs, fire): TimerHandle => ({ timer: new Timer(Math.max(0, delayMs), fire) }),
  stopTimer: ({ timer }) => (timer as Timer).stop(),
  soon: (run) => void setImmediate(run),
};

/** A clock whose timers don't keep the process alive. */
export const backgroundClock: Clock = {
  ...realClock,
  startTimer: (delayMs, fire) => ({ timer: new Timer(Math.max(0, delayMs), fire, true) }),
};
