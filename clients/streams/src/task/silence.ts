// What time it is for a task that nothing comes for. Once its input has been silent for so long, time goes on with the
// clock from where the last record has left it. So it stays that much behind the clock, and a record that was held up for
// less is not late.

import type { Task } from "./task.ts";

export class Silence {
  readonly #task: Task;
  readonly #afterMs: number;
  readonly #nowMs: () => number;
  #sinceMs = 0;
  #streamTimeMs = -1;

  constructor(task: Task, afterMs: number, nowMs: () => number) {
    this.#task = task;
    this.#afterMs = afterMs;
    this.#nowMs = nowMs;
    this.end();
  }

  /** Something has come. */
  end(): void {
    this.#sinceMs = this.#nowMs();
    this.#streamTimeMs = this.#task.streamTimeMs;
  }

  /** The stream time by now, if something is due by then. */
  get dueTimeMs(): number | undefined {
    const silentMs = this.#nowMs() - this.#sinceMs - this.#afterMs;
    if (silentMs < 0 || this.#streamTimeMs < 0) return undefined;
    const timeMs = this.#streamTimeMs + Math.floor(silentMs);
    return this.#task.dueMs <= timeMs ? timeMs : undefined;
  }
}
