// Ctrl-C while a command has something to bring to an end. The second one ends it at once.

import { constants } from "node:os";

const signals = ["SIGINT", "SIGTERM"] as const;

export class Interruption {
  /** Aborted when somebody wants the command to end. */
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

  /** As a shell tells a process that a signal has ended; 0: none has come. */
  get exitCode(): number {
    return this.code;
  }

  /** From now on a signal ends the process. */
  stop(): void {
    for (const signal of signals) process.removeListener(signal, this.heard);
  }
}
