// Lines that would be alike: a few are written, the rest is counted, and the count is a line when their time is over.

import type { Routine } from "../../../runtime/routine.ts";
import { sleep } from "../../../runtime/routine.ts";
import type { FrontDoorOutbox } from "../front-desk.ts";
import { LogLimiter } from "../log-limiter.ts";

export type Fields = Readonly<Record<string, unknown>>;

export type LineBounds = { readonly linesMax: number; readonly withinMs: number };

export class CountedLines {
  readonly #limiter: LogLimiter;
  readonly #withinMs: number;
  readonly #out: Pick<FrontDoorOutbox, "run">;
  readonly #clock: { monotonicMs(): number };
  readonly #write: (fields: Fields) => void;
  #isCounting = false;

  constructor(
    { linesMax, withinMs }: LineBounds,
    out: Pick<FrontDoorOutbox, "run">,
    clock: { monotonicMs(): number },
    write: (fields: Fields) => void,
  ) {
    this.#limiter = new LogLimiter(linesMax, withinMs);
    this.#withinMs = withinMs;
    this.#out = out;
    this.#clock = clock;
    this.#write = write;
  }

  /** `alike`: what the lines have in common. The rest is worked out if it is written. */
  add(alike: Fields, rest: () => Fields): void {
    const notWritten = this.#limiter.allow(JSON.stringify(alike), this.#clock.monotonicMs());
    if (!this.#isCounting) {
      this.#isCounting = true;
      this.#out.run(this.#count());
    }
    if (notWritten === undefined) return;
    this.#write({ ...alike, ...rest(), ...(notWritten > 0 && { notWritten }) });
  }

  *#count(): Routine<void> {
    while (!this.#limiter.isAtRest) {
      yield* sleep(this.#withinMs);
      this.tell(this.#clock.monotonicMs());
    }
    this.#isCounting = false;
  }

  /** Of those whose time is over by then. */
  tell(untilMs: number): void {
    for (const [alike, notWritten] of this.#limiter.takeEnded(untilMs)) {
      this.#write({ ...(JSON.parse(alike) as Fields), notWritten });
    }
  }
}
