// Tracks a producer's results while nodes fail: acknowledged records, errors, and the longest gap
// between acknowledgements.

export class Acknowledgements {
  count = 0;
  readonly refused: string[] = [];
  private lastMs = performance.now();
  private longestMs = 0;

  hear(records = 1): void {
    this.longestMs = this.silenceMs;
    this.lastMs = performance.now();
    this.count += records;
  }

  refuse(why: string): void {
    this.refused.push(why);
  }

  /** Longest gap between acknowledgements since `watch`, including the current one. */
  get silenceMs(): number {
    return Math.max(this.longestMs, performance.now() - this.lastMs);
  }

  watch(): void {
    this.longestMs = 0;
  }
}

/**
 * Writes 0, 1, 2, ... to its own partition with `acks=all`, without waiting for acknowledgements.
 */
export type Writer = {
  readonly name: string;
  readonly heard: Acknowledgements;
  /**
   * Set if the client keeps retrying a paused node until it resumes, even after the leader has
   * changed.
   */
  readonly waitsForPaused?: true;
  /** Stops writing. Resolves when all pending records are settled. */
  end(): Promise<void>;
};
