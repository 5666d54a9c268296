// The simulated Log port. Each event becomes a line of the trace and feeds its hash.

import type { Logger, LogLevel } from "../../../src/runtime/ports.ts";
import type { Scheduler } from "../core/scheduler.ts";

export class SimLog implements Logger {
  private readonly scheduler: Scheduler;
  private readonly who: string;
  /** Called for every event, so that a checker can react to `error` and `fatal`. */
  private readonly onEvent: Logger["write"] | undefined;

  constructor(scheduler: Scheduler, who: string, onEvent?: Logger["write"]) {
    this.scheduler = scheduler;
    this.who = who;
    this.onEvent = onEvent;
  }

  write(level: LogLevel, event: string, fields: Readonly<Record<string, unknown>>): void {
    const { trace } = this.scheduler;
    trace.noteText(event);
    trace.line(this.scheduler.nowMs(), () => {
      return `${this.who} ${level} ${event} ${JSON.stringify(fields)}`;
    });
    this.onEvent?.(level, event, fields);
  }
}
