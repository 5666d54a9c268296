// How `gofka start` is told to end: by a signal, by the end of whoever holds its stdin, or by a failure of the
// node. Before the node is ready there is nothing to drain, and the start is called off.

import { constants } from "node:os";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";

export const endingSignals = ["SIGTERM", "SIGINT"] as const;

/** What ends a node: a signal, or a failure of its own. */
export class Ending {
  private isReady = false;
  private lateExit: NodeJS.Timeout | undefined;
  readonly heard: Promise<"signal" | "failed">;
  private resolve: (what: "signal" | "failed") => void = () => {};
  private readonly early = new AbortController();

  /** A start that is ended has this long to let go of what it has taken. */
  constructor(letGoWithinMs: number) {
    this.heard = new Promise((resolve) => {
      this.resolve = resolve;
    });
    for (const signal of endingSignals) {
      // The new one first: a signal that waits for its turn is lost when nobody listens for a moment.
      const before = process.listeners(signal);
      process.once(signal, () => {
        // A second one is for those who will not wait.
        process.once(signal, () => process.exit(128 + constants.signals[signal]));
        if (!this.isReady) this.cancelStart(letGoWithinMs);
        this.resolve("signal");
      });
      for (const listener of before) process.removeListener(signal, listener);
    }
  }

  /** Aborted when the node is to end before it is ready. */
  get beforeReady(): AbortSignal {
    return this.early.signal;
  }

  /** There is nothing to drain yet; what a disk holds up is let go of with the process. */
  private cancelStart(withinMs: number): void {
    this.early.abort();
    this.lateExit = setTimeout(() => process.exit(0), withinMs).unref();
  }

  /** From here on there is something to drain. */
  ready(): void {
    this.isReady = true;
    clearTimeout(this.lateExit);
  }

  /** A pipe closes with whoever holds its other end, however that one ends. */
  withStdin(): void {
    process.stdin.once("error", () => process.stdin.destroy());
    process.stdin.once("close", () => {
      if (!this.isReady) process.exit(1);
      this.resolve("signal");
    });
    process.stdin.resume();
  }

  failed(): void {
    this.resolve("failed");
  }
}
