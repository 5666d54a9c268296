// How long this process may take its tasks for its own. A group waits for a silent member as long as its session lasts, then
// others have the tasks, and a process that stood still meanwhile does not know. So what it has to write waits, from some time
// after the coordinator's last answer on, until there is another one.

import type { Cluster } from "../../../node/src/cluster.ts";

export type Clock = Cluster["ports"]["clock"];

/** Of the session: clocks differ, and what has left takes its time to arrive. */
const HELD_SHARE = 2 / 3;
const ASK_AGAIN_MS = 100;

export class Lease {
  readonly #clock: Clock;
  readonly #spanMs: number;
  readonly #ask: () => void;
  /** Who has never been in the group has no tasks that others could have. */
  #untilMs = Infinity;
  /** The other clock may stand still with its machine. */
  #untilWallMs = Infinity;
  #timer: ReturnType<Clock["startTimer"]> | undefined;
  /** Who was told that it does not hold should look again. */
  changed: () => void = () => {};

  /** `ask`: whether the process is in the group still; `renew` is told. */
  constructor(clock: Clock, sessionTimeoutMs: number, ask: () => void) {
    this.#clock = clock;
    this.#spanMs = sessionTimeoutMs * HELD_SHARE;
    this.#ask = ask;
  }

  /** The group has gone on without this process. */
  get isOver(): boolean {
    return this.#untilMs === -Infinity;
  }

  holds(): boolean {
    if (this.#clock.monotonicMs() < this.#untilMs && this.#clock.wallMs() < this.#untilWallMs)
      return true;
    if (!this.isOver && this.#timer === undefined) {
      this.#ask();
      this.#timer = this.#clock.startTimer(ASK_AGAIN_MS, () => {
        this.#timer = undefined;
        this.changed();
      });
    }
    return false;
  }

  /** The coordinator has answered what it was asked then. */
  renew(askedAtMs: number): void {
    const untilMs = askedAtMs + this.#spanMs;
    this.#untilMs = untilMs;
    this.#untilWallMs = this.#clock.wallMs() + untilMs - this.#clock.monotonicMs();
    if (this.#timer === undefined) return;
    this.#clock.stopTimer(this.#timer);
    this.#timer = undefined;
    this.changed();
  }

  end(): void {
    this.#untilMs = -Infinity;
    this.changed();
  }
}
