// Signal handling: `Shutdown` for commands that run a node, `Interruption` for all others.

import { constants } from "node:os";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";

export const shutdownSignals = ["SIGTERM", "SIGINT"] as const;

/**
 * Waits for a reason to stop a node: a signal, stdin closing, or a failure. Before the node is
 * ready, there is nothing to drain, so a signal cancels the start.
 */
export class Shutdown {
  private isReady = false;
  private lateExit: NodeJS.Timeout | undefined;
  readonly requested: Promise<"signal" | "failed">;
  private resolve: (what: "signal" | "failed") => void = () => {};
  private readonly early = new AbortController();

  /** `cleanupWithinMs` is the time that a canceled start gets to release its resources. */
  constructor(cleanupWithinMs: number) {
    this.requested = new Promise((resolve) => {
      this.resolve = resolve;
    });
    for (const signal of shutdownSignals) {
      // Add the new listener before removing the old ones, or a pending signal would be lost.
      const before = process.listeners(signal);
      process.once(signal, () => {
        // A second signal exits immediately.
        process.once(signal, () => process.exit(128 + constants.signals[signal]));
        if (!this.isReady) this.cancelStart(cleanupWithinMs);
        this.resolve("signal");
      });
      for (const listener of before) process.removeListener(signal, listener);
    }
  }

  /** Aborted if a signal arrives before the node is ready. */
  get beforeReady(): AbortSignal {
    return this.early.signal;
  }

  /** Exits after `withinMs` even if cleanup is stuck on a disk. */
  private cancelStart(withinMs: number): void {
    this.early.abort();
    this.lateExit = setTimeout(() => process.exit(0), withinMs).unref();
  }

  /** Marks the node as ready. From now on, a signal drains it. */
  ready(): void {
    this.isReady = true;
    clearTimeout(this.lateExit);
  }

  /** Also stops when stdin closes, which happens even if the parent process crashes. */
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

const signals = ["SIGINT", "SIGTERM"] as const;

/** Lets a command finish cleanly after Ctrl-C. A second Ctrl-C ends the process at once. */
export class Interruption {
  private readonly controller = new AbortController();
  private code = 0;
  private readonly onSignal = (signal: NodeJS.Signals): void => {
    this.code = 128 + constants.signals[signal];
    this.stop();
    this.controller.abort();
  };

  constructor() {
    for (const signal of signals) process.once(signal, this.onSignal);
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
    for (const signal of signals) process.removeListener(signal, this.onSignal);
  }
}
