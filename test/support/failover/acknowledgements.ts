// What a producer has heard while nodes fail: how many records were acknowledged, what was refused, and the
// longest time in which nothing was.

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

  /** The longest time without an acknowledgement since `watch`, the present one included. */
  get silenceMs(): number {
    return Math.max(this.longestMs, performance.now() - this.lastMs);
  }

  watch(): void {
    this.longestMs = 0;
  }
}

/** It writes 0, 1, 2, ... to a partition of its own, each as soon as the last has left, with `acks=all`. */
export type Writer = {
  readonly name: string;
  readonly heard: Acknowledgements;
  /** What a paused node has not answered it sends to that node again, whoever leads by now, until it goes on. */
  readonly waitsForPaused?: true;
  /** Begins nothing more; resolves when all that it has begun is settled. */
  end(): Promise<void>;
};
