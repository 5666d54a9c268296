import { constants } from "node:os";

const signals = ["SIGINT", "SIGTERM"] as const;

/** Lets a command finish cleanly after Ctrl-C. A second Ctrl-C ends the process at once. */
export class Interruption {
  private readonly controller = new AbortController();
  private code = 0;
  private readonly heard = (signal: NodeJS.Signals): void => {
    this.code = 128 + constants.signals[signal];
    this.stop();
    this.controller.abort();
  };

  constructor() {
    for (const signal of signals) process.once(signal, this.heard);
  }

  get signal(): AbortSignal {
    return this.controller.signal;
  }

  /** The shell's exit code for the signal (128 + its number), or 0 if none has arrived. */
  get exitCode(): number {
    return this.code;
  }

  /** Restores the default, so the next signal ends the process. */
  stop(): void {
    for (const signal of signals) process.removeListener(signal, this.heard);
  }
}
